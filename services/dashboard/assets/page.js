// What the page does by itself: it looks again when something happens, says when it can't, and knows some keys. Without it
// the page reloads now and then, and everything can be done all the same.
"use strict";

const $ = (id) => document.getElementById(id);
const ahead = Date.parse(document.body.dataset.now) - Date.now(); // of the server's clock
const silence = 15000; // ms without a word after which what is shown may be old
const live = $("live");
const root = new URL(document.body.dataset.root, location.href); // dmonitor may be served below a path
const to = (page) => new URL(page, root);
const quietView = "still" in document.body.dataset; // an answer to one question stays as it is
const slow = ["overview", "nodes"].includes(document.body.dataset.view) ? 4000 : 30000; // ms until it is looked again without news

const span = (ms) => {
  const s = Math.max(0, ms) / 1000;
  if (s < 120) return Math.floor(s) + " s";
  if (s < 7200) return Math.floor(s / 60) + " min";
  if (s < 172800) return Math.floor(s / 3600) + " h";
  return Math.floor(s / 86400) + " days";
};

// Times are written in the reader's zone, and ages go on.
const short = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit" });
const exact = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit", second: "2-digit" });
const day = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });
const full = new Intl.DateTimeFormat("en-GB", { dateStyle: "full", timeStyle: "long" });
const stamp = new Intl.DateTimeFormat("sv-SE", { dateStyle: "short", timeStyle: "medium" }); // 2026-12-24 18:00:00
const put = (el, text) => rewrite(el.firstChild ?? el.appendChild(new Text()), text);
const dated = (t, clock) => (Math.abs(Date.now() + ahead - t) < 72e6 ? "" : day.format(t) + " ") + clock.format(t);

// announce has a screen reader say something.
function announce(text) {
  const line = $("announced").appendChild(document.createElement("p"));
  line.textContent = text;
  setTimeout(() => line.remove(), 60000);
}

function tick() {
  const now = Date.now() + ahead;
  for (const el of document.querySelectorAll("time.age")) put(el, span(now - Date.parse(el.dateTime)));
}

// Stored sentences and tooltips have no <time>, and are in UTC. What people and plugins wrote stays as it is.
function localiseSentence(el) {
  const local = (utc, date, clock) => {
    const t = new Date(`${date}T${clock}Z`);
    return isNaN(t) ? utc : stamp.format(t).slice(0, `${date} ${clock}`.length);
  };
  for (const text of el.childNodes) {
    if (text.nodeType === Node.TEXT_NODE) rewrite(text, text.data.replace(/(\d{4}-\d\d-\d\d) (\d\d:\d\d(?::\d\d)?) UTC/g, local));
  }
}

function localise(root) {
  root.querySelectorAll(".finding, [data-where] :is(a, q), .told, rect > title, .notice.done, .steps li:not([data-kind=commented], [data-kind=acknowledged]) > div > small").forEach(localiseSentence);
  for (const el of root.querySelectorAll("time.clock, time.second")) {
    const t = new Date(el.dateTime);
    put(el, dated(t, el.className === "second" ? exact : short));
    el.title = full.format(t);
  }
  for (const el of root.querySelectorAll("time.stamp")) put(el, stamp.format(new Date(el.dateTime)));
  for (const el of root.querySelectorAll(".zone")) put(el, short.resolvedOptions().timeZone);
  for (const axis of root.querySelectorAll(".chart .times")) localiseAxis(axis);
}

// touched tells whether somebody has begun to fill in a form.
const touched = (el) => [...el.querySelectorAll("input:not([type=hidden]), select, textarea")].some((f) =>
  f.matches("select") ? f.selectedIndex > 0 : f.value !== f.defaultValue);

// Looking again: the page is fetched as it was, and its parts are put in place of the old ones. One in which somebody is
// typing stays as it is; a form that is half filled in goes over into the new one.
let busy = false, more = false, looked = Date.now(), asked = 0;

async function look() {
  if (busy) { more = true; return; }
  busy = true;
  asked = Date.now();
  try {
    const answer = await fetch(location.href, { headers: { Accept: "text/html" }, signal: AbortSignal.timeout(silence) });
    if (answer.redirected) return location.reload(); // to where one logs in again
    const next = new DOMParser().parseFromString(await answer.text(), "text/html");
    if (answer.ok && next.body.dataset.view) { // A web server in front may answer in place of a node that is gone.
      replace(next);
      looked = Date.now();
      say(true);
    }
  } catch { /* what is shown grows old, and the page says so */ }
  busy = false;
  if (more) { more = false; look(); }
}

// twins lists the controls in a part that do the same as one control, so that the focus stays on it when the part is replaced.
const purpose = (el) => [el.tagName, el.id, el.getAttribute("href"), el.value, el.closest("details")?.id, el.form?.getAttribute("action")].join();
const twins = (part, el) => [...part.querySelectorAll(el.tagName)].filter((other) => purpose(other) === purpose(el));

function replace(next) {
  for (const part of document.querySelectorAll("[data-part]")) {
    const fresh = next.getElementById(part.id);
    const at = document.activeElement;
    if (!fresh || part.contains(at) && at.matches("input, select, textarea") || part.querySelector("a:active, button:active, summary:active")) continue;
    if ("keep" in part.dataset && touched(part)) continue;
    for (const open of part.querySelectorAll("details[open]")) {
      const same = open.id && next.getElementById(open.id);
      const isForm = !open.querySelector("details"); // A row around a form is renewed like any other.
      if (same && isForm && touched(open)) same.replaceWith(open);
      else if (same) same.open = true;
    }
    localise(fresh);
    if (isSelected(part)) { patch(part, fresh); continue; }
    if (!part.contains(at)) { part.replaceWith(fresh); continue; }
    const before = twins(part, at).indexOf(at);
    part.replaceWith(fresh);
    twins(fresh, at)[before]?.focus({ preventScroll: true });
  }
  title = next.title;
  document.body.dataset.asked = next.body.dataset.asked;
  const icon = next.querySelector("link[rel=icon]");
  if (icon) document.querySelector("link[rel=icon]").href = icon.getAttribute("href");
  tick();
}

// The stream of events. All tabs share one, where the browser lets them: it has six connections to a server, and with a stream in
// each of six tabs none would be left to look with. A browser comes back by itself, unless it was refused: then this does.
let heard = 0, tried = 0, stream;
const tabs = navigator.locks && new BroadcastChannel("live " + root);

// A page that has lost its node turns grey, and gets another headline and title.
const lost = Object.assign(document.createElement("div"), { id: "lost", role: "alert" });
lost.append(document.createElement("h1"), document.createElement("p"));
put(lost.lastChild, "This page gets no news from its node, so there may be outages that it doesn’t show. It keeps trying.");
let title = document.title;

function say(on) {
  const headline = "Not live since " + dated(looked + ahead, short);
  const shown = on ? title : headline + " · dmonitor";
  if (document.title !== shown) document.title = shown;
  put(lost.firstChild, headline);
  if (on && lost.isConnected) {
    lost.remove();
    announce("Live again: " + title);
  }
  if (!on && !lost.isConnected) $("main").prepend(lost);
  document.body.classList.toggle("lost", !on);
  if (!live) return;
  live.hidden = false;
  live.dataset.live = on ? "on" : "off";
  put(live, on ? "Live." : headline);
}

// current tells whether what is shown is what is: it was looked at just now, or lately and the stream would have told of news.
let woke = 0; // when the tab became visible; it needs a moment to look

function current() {
  const age = Date.now() - looked;
  const excused = document.hidden || Date.now() - woke < 3000;
  return age <= 10000 || Date.now() - heard <= silence && (excused || age <= slow + silence);
}

function hear(glance) {
  heard = Date.now();
  if (document.hidden) title = glance.summary + " · dmonitor";
  say(current());
  if (glance.opened) announce(glance.opened);
  const missed = Date.parse(glance.changed) >= document.body.dataset.asked; // before the stream began, or while it was broken
  if (!document.hidden && (glance.news || missed || Date.now() - looked > slow)) look();
}

function listen() {
  tried = Date.now();
  stream = new EventSource(to("live"));
  stream.addEventListener("error", () => { heard = Math.min(heard, Date.now() - silence + 3000); }); // it tries again
  stream.addEventListener("glance", (e) => {
    const glance = JSON.parse(e.data);
    tabs?.postMessage(glance);
    hear(glance);
  });
}

function begin() {
  heard = Date.now();
  if (!tabs) return listen();
  tabs.addEventListener("message", (e) => hear(e.data));
  navigator.locks.request("live " + root, () => { listen(); return new Promise(() => {}); }); // until this tab is closed
}

setInterval(() => {
  tick();
  if (quietView || !live) return;
  if (!current()) say(false);
  const unheard = Date.now() - heard > silence / 2; // A web server in front may hold back the stream, and nothing else.
  if (unheard && !document.hidden && !busy && Date.now() - asked > 4000) look();
  if (!document.hidden && !busy && document.querySelector("[data-soon]")) look(); // the server is still reading
  if (stream?.readyState === EventSource.CLOSED && Date.now() - tried > 5000) { listen(); look(); }
}, 1000);

document.addEventListener("visibilitychange", () => {
  woke = Date.now();
  if (!document.hidden && live && !quietView) look();
});

// Keys.
const lines = () => [...document.querySelectorAll("main a.go")];

function step(by) {
  const all = lines();
  const at = all.indexOf(document.activeElement);
  all[Math.min(all.length - 1, Math.max(0, at < 0 ? 0 : at + by))]?.focus();
}

const keys = {
  j: () => step(1), ArrowDown: () => step(1), k: () => step(-1), ArrowUp: () => step(-1),
  "/": () => $("find") ? $("find").focus() : location.assign(to("#find")),
  "?": () => $("help").showModal(),
  o: () => location.assign(root), n: () => location.assign(to("nodes")), m: () => location.assign(to("notices")),
};

document.addEventListener("keydown", (e) => {
  if (e.ctrlKey || e.altKey || e.metaKey || $("help").open) return;
  if (e.target.matches("input, select, textarea")) {
    if (e.key === "Escape") e.target.blur();
    return;
  }
  if (e.key.startsWith("Arrow") && !lines().includes(document.activeElement)) return; // they scroll, until a line is chosen
  const act = keys[e.key];
  if (act && document.body.dataset.view !== "status") { e.preventDefault(); act(); }
});

// A menu closes when the reader clicks beside it, or presses Escape.
const menus = () => document.querySelectorAll("details.menu[open]");
document.addEventListener("click", (e) => { for (const m of menus()) if (!m.contains(e.target)) m.open = false; });
document.addEventListener("keydown", (e) => {
  if (e.key !== "Escape") return;
  for (const m of menus()) { m.open = false; m.querySelector("summary").focus(); }
});

// A start that the reader types is in the reader's zone, like all times on the page.
document.addEventListener("formdata", (e) => {
  const from = e.target.querySelector("input[type=datetime-local][name=from]");
  if (from?.value) e.formData.set("from", new Date(from.value).toISOString());
}, true);

// The list of checks follows the search text while the reader types.
let typing;
document.addEventListener("input", (e) => {
  if (e.target.id !== "find") return;
  clearTimeout(typing);
  typing = setTimeout(() => {
    history.replaceState(null, "", "?" + new URLSearchParams(new FormData(e.target.form)));
    look();
  }, 200);
});

if ($("back") && history.length > 1) {
  $("back").hidden = false;
  $("back").addEventListener("click", () => history.back());
}

// On a phone the navigation scrolls: show where the reader is.
const here = document.querySelector(".top nav [aria-current]");
if (here) new ResizeObserver(() => { here.parentNode.scrollLeft = here.offsetLeft - (here.parentNode.clientWidth - here.offsetWidth) / 2; }).observe(here.parentNode);

localise(document);
tick();
for (const el of document.querySelectorAll(".keys")) el.hidden = false;
if (location.hash === "#find") $("find")?.focus();
if (live && !quietView) begin();
else if (document.body.dataset.view === "status") setInterval(() => look().then(() => say(Date.now() - looked < 50000)), 30000);
