// Writes times in the visitor's zone, completes addresses, fetches the page again every minute, and turns it grey if it is older than ten minutes.
"use strict";
{
  const minute = 60e3, oldest = 10 * minute;
  const date = { day: "numeric", month: "short" };
  const moment = { ...date, hour: "2-digit", minute: "2-digit", hourCycle: "h23", timeZoneName: "short" };
  const forms = { moment, weekday: { ...moment, weekday: "short" }, date, month: { month: "short" }, day: { day: "numeric" } };
  // Dates are in the page's language, as the visitor's country writes it.
  const lang = document.documentElement.lang;
  const language = [navigator.languages.find(l => l.startsWith(lang + "-")), lang === "en" ? "en-GB" : lang, "en-GB"].find(l => {
    try {
      return l && Intl.DateTimeFormat.supportedLocalesOf(l).length > 0;
    } catch {
      return false; // The browser finds the tag malformed.
    }
  });
  let ahead = 0; // how far the server's clock is ahead of the visitor's
  let fetched = "";

  const localize = () => {
    for (const t of document.querySelectorAll("time[data-form]")) {
      const form = new Intl.DateTimeFormat(language, forms[t.dataset.form]), from = new Date(t.dateTime);
      t.textContent = t.dataset.until ? form.formatRange(from, new Date(t.dataset.until)) : form.format(from);
    }
    const zone = document.getElementById("zone");
    zone.textContent = zone.dataset.local.replaceAll("{zone}", Intl.DateTimeFormat().resolvedOptions().timeZone);
    for (const e of document.querySelectorAll("code[data-address]")) e.textContent = new URL(e.dataset.address, location.href);
    document.getElementById("dots")?.remove();
  };

  const judge = () => {
    const old = Date.now() + ahead - Date.parse(document.querySelector("main").dataset.time) > oldest;
    document.body.classList.toggle("stale", old);
    for (const e of document.querySelectorAll(".current")) e.hidden = old;
    for (const e of document.querySelectorAll(".outdated")) e.hidden = !old;
  };

  const refresh = async () => {
    try {
      const reply = await fetch(location.pathname, { cache: "no-cache", signal: AbortSignal.timeout(20e3) });
      // A cache in between keeps the date of its copy, and adds the age.
      ahead = Date.parse(reply.headers.get("Date")) + 1e3 * reply.headers.get("Age") - Date.now() || 0;
      const text = await reply.text(), shown = document.querySelector("main");
      const main = new DOMParser().parseFromString(text, "text/html").querySelector("main[data-time]");
      if (reply.ok && main && text !== fetched && (fetched || main.dataset.time !== shown.dataset.time)) {
        const form = shown.querySelector("form"), focused = document.activeElement; // The visitor may be typing her address.
        if (form) main.querySelector("form")?.replaceWith(form);
        shown.replaceWith(main);
        if (form?.contains(focused)) focused.focus({ preventScroll: true });
        localize();
      }
      fetched = text;
    } catch {
      // The page stays as it is, and gets older.
    }
    judge();
  };

  localize();
  judge();
  refresh();
  setInterval(() => document.hidden || refresh(), minute);
  document.addEventListener("visibilitychange", () => document.hidden || (judge(), refresh()));
}
