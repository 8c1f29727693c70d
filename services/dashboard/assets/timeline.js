
// "Copy as text". Without HTTPS there is no navigator.clipboard, so this uses the older way. If the browser refuses, the text is shown.
document.addEventListener("click", (e) => {
  if (e.target.id !== "copy-timeline") return;
  const fill = (copy) => {
    copy.clipboardData.setData("text/plain", $("as-text").querySelector("pre").textContent);
    copy.preventDefault();
  };
  document.addEventListener("copy", fill);
  getSelection().selectAllChildren($("timeline")); // Some browsers copy nothing without a selection.
  const copied = document.execCommand("copy");
  getSelection().removeAllRanges();
  document.removeEventListener("copy", fill);
  if (!copied) {
    $("as-text").open = true;
    return $("as-text").scrollIntoView();
  }
  put(e.target, "Copied");
  announce("The timeline is copied.");
});
