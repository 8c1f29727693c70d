
// A cookie has the groups that the reader has unfolded, so the server lists their checks at each refresh, and at her next visit.
document.addEventListener("click", (e) => {
  const link = e.target.closest("a[data-group]");
  if (!link || e.ctrlKey || e.metaKey || e.shiftKey) return;
  const { group } = link.dataset;
  const opened = (document.cookie.match(/(?:^|; )dmonitor_opened=([^;]+)/)?.[1].split("/") ?? []).filter((other) => other !== group);
  if (link.getAttribute("aria-expanded") === "false") opened.push(group);
  const latest = opened.slice(-50).join("/"); // A cookie has at most 4 KiB.
  document.cookie = `dmonitor_opened=${latest}; path=${root.pathname}; max-age=31536000; samesite=lax`;
  e.preventDefault();
  look();
});
