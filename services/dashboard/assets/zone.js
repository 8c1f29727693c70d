// A new schedule, recipient or example gets the browser's time zone in the place of the node's.
{
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  for (const field of zone ? document.querySelectorAll("[data-zone]") : []) {
    if (field.value === field.defaultValue) field.value = field.value.replaceAll(field.dataset.zone, zone); // Going back restores what was typed.
  }
  // The page replaces the form for a recipient now and then.
  document.addEventListener("formdata", (e) => { if (zone && e.target.id === "add-recipient") e.formData.set("zone", zone); }, true);
}
