
// Only the browser knows the path below which a web server in front serves the page.
if ($("feed-file")) {
  const field = $("feed-address");
  if ("guessed" in field.dataset) {
    field.value = $("feed-file").href;
    $("feed-app").href = field.value.replace(/^https?:/, "webcal:");
  }
  field.addEventListener("focus", () => field.select());
}
$("device-link")?.addEventListener("focus", (e) => e.target.select());
