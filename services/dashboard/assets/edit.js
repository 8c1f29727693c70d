// The editor's file follows what is typed. The server writes it, as it does for each button.
{
  const form = document.getElementById("editor");
  let waiting, latest = 0;
  const preview = async () => {
    const mine = ++latest;
    const response = await fetch(form.getAttribute("action"), { method: "POST", body: new URLSearchParams(new FormData(form)) }).catch(() => null);
    if (!response?.ok) return; // A button will say why.
    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    if (mine !== latest || !page.getElementById("file")) return;
    for (const id of ["file", "notified"]) document.getElementById(id).replaceChildren(...page.getElementById(id).childNodes);
    for (const name of ["host", "test"]) form.elements[name].placeholder = page.querySelector(`#editor [name=${name}]`).placeholder;
  };
  form?.addEventListener("input", () => { clearTimeout(waiting); waiting = setTimeout(preview, 300); });
  form?.addEventListener("submit", (e) => {
    clearTimeout(waiting);
    if (e.submitter?.value === "try") document.querySelector("#verdict h2")?.replaceChildren("Trying from all nodes…");
  });
}
