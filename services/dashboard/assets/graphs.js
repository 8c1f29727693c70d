
// A graph's <g class="times"> has its period: when it begins and how long it is, in seconds.

// localiseAxis labels a graph with round times of the reader's zone, as the server has done for its own.
function localiseAxis(axis) {
  const { from, length, every } = axis.dataset;
  const model = axis.firstElementChild;
  const first = new Date(from * 1000);
  axis.replaceChildren();
  for (let n = 0; ; n++) {
    const t = new Date(first.getFullYear(), first.getMonth(), first.getDate(), 0, 0, n * every);
    const x = (t - first) / 1000 / length;
    if (x > 1) return;
    if (x < 0) continue;
    const label = axis.appendChild(model.cloneNode());
    label.setAttribute("x", (100 * x).toFixed(1) + "%");
    label.classList.toggle("minor", n % 2 === 1);
    label.textContent = (every < 86400 ? short : day).format(t);
  }
}

// curvesOf returns the curves of a graph. A point has its seconds since the beginning, and its number as text.
function curvesOf(chart) {
  const pointOf = ([at, number]) => ({ at: Number(at), number });
  return [...chart.querySelectorAll("[data-points]")].map(({ dataset }) =>
    ({ name: dataset.name, points: dataset.points.split(" ").map((point) => pointOf(point.split(":"))) }));
}

const nearest = (points, at) => points.reduce((a, b) => Math.abs(b.at - at) < Math.abs(a.at - at) ? b : a);

// The readout shows the numbers at one time. It is outside of the parts, so a refresh leaves it alone.
const readout = Object.assign(document.createElement("div"), { id: "readout", hidden: true });
readout.append(document.createElement("p"));
document.body.append(readout);
let readAt = 0;

function readOut(chart, wanted) {
  const curves = curvesOf(chart);
  if (!curves.length) return;
  const { from, length, step, unit } = chart.querySelector(".times").dataset;
  const closest = nearest(curves.flatMap((curve) => curve.points), wanted).at;
  readAt = Math.abs(closest - wanted) <= Math.max(step, length / 100) ? closest : wanted;
  const numbers = curves.map(({ name, points }) => {
    const point = nearest(points, readAt);
    const number = Math.abs(point.at - readAt) <= 0.6 * step ? point.number + " " + unit : "no value";
    return (name + " " + number).trim();
  });
  const t = new Date((Number(from) + readAt) * 1000);
  const when = length <= 3600 ? exact.format(t) : day.format(t) + (step < 86400 ? " " + short.format(t) : "");
  put(readout.firstChild, [when, ...numbers].join("\n"));
  const box = chart.getBoundingClientRect();
  const x = Math.max(0, readAt / length);
  Object.assign(readout.style, { left: scrollX + box.left + x * box.width + "px", top: scrollY + box.top + "px", height: box.height + "px" });
  readout.classList.toggle("late", x > 0.5);
  readout.hidden = false;
}

for (const type of ["pointermove", "pointerdown"]) document.addEventListener(type, (e) => {
  const chart = e.target.closest?.(".chart");
  readout.hidden = true;
  if (!chart) return;
  const box = chart.getBoundingClientRect();
  const x = Math.min(1, Math.max(0, (e.clientX - box.left) / box.width));
  readOut(chart, x * chart.querySelector(".times").dataset.length);
});

// The arrow keys go from point to point, and begin with the newest.
document.addEventListener("keydown", (e) => {
  const isArrow = ["ArrowLeft", "ArrowRight"].includes(e.key) && !e.altKey;
  const times = isArrow && e.target.matches(".chart") ? curvesOf(e.target).flatMap((curve) => curve.points.map((point) => point.at)) : [];
  if (!times.length) { readout.hidden = true; return; }
  e.preventDefault();
  times.sort((a, b) => a - b);
  const next = e.key === "ArrowLeft" ? times.findLast((at) => at < readAt) : times.find((at) => at > readAt);
  readOut(e.target, readout.hidden ? times.at(-1) : next ?? readAt);
  announce(readout.textContent);
});
