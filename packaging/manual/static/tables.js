// A phone has no room for three columns. So manual.css shows such a table's cells below each other, each with the name of its column.
"use strict";

for (const table of document.querySelectorAll("table")) {
  const columns = [...table.rows[0].cells].map((cell) => cell.textContent);
  table.classList.toggle("wide", columns.length > 2);
  for (const cell of table.querySelectorAll("td")) cell.dataset.column = columns[cell.cellIndex];
}
