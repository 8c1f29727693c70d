// Searches the "pages" of search-index.js. Each result is a page, with a link to its best section.
"use strict";

const mostResults = 20;
const keysPage = "reference/configuration.html";
const runbook = pages.find((page) => page.address === "operations/runbook.html");
const fillers = new Set("a an and are can do does how i in is it my of the to what with".split(" "));

// stem makes one word of "silence", "silences" and "silenced".
const stem = (word) => word.replace(/(...)ie[sd]$/, "$1y").replace(/(..[^s])s$/, "$1").replace(/(...)(ing|ed|e)$/, "$1");

// Other spellings of a word are replaced, in the query and in the manual. Other words for a topic belong in data/searches.yaml.
const spellings = {
  "e-mail": "mail", email: "mail", cert: "certificate", config: "configuration", ssl: "tls", expiry: "expire", expiration: "expire",
  "log in": "login", "roll back": "rollback", "time zone": "timezone", "web site": "website",
};
const anySpelling = new RegExp(`\\b(${Object.keys(spellings).join("|")})s?\\b`, "g");
const plain = (text) => text.toLowerCase().replace(anySpelling, (_, word) => spellings[word]);
const stems = (text) => (plain(text).match(/[\p{L}\p{N}_]+/gu) ?? []).filter((word) => !fillers.has(word)).map(stem);
const sum = (list, value) => list.reduce((total, item) => total + value(item), 0);

// likeness is 1 for the same word, and less if one begins with the other, as "postgres" and "postgresql" do,
// or if the term is a part of a key, as "concurrency" is of DMONITOR_CONCURRENCY.
function likeness(word, term) {
  if (word === term) return 1;
  const isLonger = term.length >= 4 && word.startsWith(term);
  const isShorter = word.length >= 4 && term.startsWith(word) && !term.includes("_");
  const isPart = word.includes("_") && word.includes("_" + term);
  return isLonger || isShorter || isPart ? 0.4 : 0;
}

const count = (words, term) => sum(words, (word) => likeness(word, term));

// inText grows towards 1 with each mention, and more slowly in a long text.
function inText(words, term, usualLength) {
  const mentions = count(words, term);
  return mentions / (mentions + 0.5 + words.length / usualLength);
}

// inName is 1 if a title or a heading is only this term, and less if it has more words.
const inName = (words, term) => Math.min(1, count(words, term)) * (0.5 + 0.5 / Math.max(1, words.length));

// inTasks rates the best task that has the term: from 0.5, up to 2 if the query has all words of that task.
function inTasks(tasks, term, terms) {
  const share = (words) => words.filter((word) => terms.includes(word)).length / words.length;
  const fit = (words) => Math.min(1, count(words, term)) * (0.5 + 1.5 * share(words) ** 3);
  return Math.max(0, ...tasks.filter((words) => count(words, term) > 0).map(fit));
}

const wordsOf = (tasks) => tasks.map((task) => stems(task.text));

for (const page of pages) {
  page.name = [...new Set(stems(page.title + " " + page.address.replace(/.*\/|\.html$/g, "")))];
  for (const section of page.sections) {
    section.name = stems(section.heading);
    section.tasks = wordsOf(page.tasks.filter((task) => (task.anchor || page.sections[0].anchor) === section.anchor));
    section.words = [...section.name, ...new Set(section.tasks.flat()), ...stems(section.text)];
  }
  page.tasks = wordsOf(page.tasks);
  page.words = page.sections.flatMap((section) => section.words);
}

function search(terms) {
  const pagesWith = (term) => pages.filter((page) => count(page.words, term) > 0).length;
  const rarity = new Map(terms.map((term) => [term, Math.log(2 + pages.length / (1 + pagesWith(term)))]));
  // The score of a page or a section. One that lacks some of the terms gets much less.
  function score({ name, words, tasks }, usualLength) {
    const share = terms.filter((term) => count(words, term) > 0).length / terms.length;
    const fit = (term) => inName(name, term) + inTasks(tasks, term, terms) + inText(words, term, usualLength);
    return share ** 2 * sum(terms, (term) => rarity.get(term) * fit(term));
  }
  const onlyKeys = terms.every((term) => term.includes("_"));
  const byScore = (a, b) => b.score - a.score;
  const results = pages.map((page) => {
    const [best] = page.sections.map((section) => ({ section, score: score(section, 100) })).sort(byScore);
    const weight = onlyKeys && page.address === keysPage ? 4 : 1;
    return { page, section: best.section, score: weight * (best.score + score(page, 300)) };
  });
  return results.filter((result) => result.score > 0).sort(byScore);
}

// find returns the results for a query. A line of "dmonitor status" begins with a heading of the runbook, so that section comes first.
function find(query) {
  const results = search(stems(query));
  const section = runbook.sections.find(({ heading }) => heading === heading.toUpperCase() && `${query} `.startsWith(`${heading} `));
  if (!section) return results;
  return [{ page: runbook, section }, ...results.filter((result) => result.section !== section)];
}

function element(tag, ...children) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

// excerpt returns a paragraph with the words around the first match.
function excerpt(text, terms) {
  const matches = (word) => terms.some((term) => count(stems(word), term) > 0);
  const words = text.split(" ");
  const from = Math.max(0, words.findIndex(matches) - 8);
  const shown = words.slice(from, from + 30).flatMap((word) => [matches(word) ? element("mark", word) : word, " "]);
  return element("p", from > 0 ? "… " : "", ...shown, "…");
}

function item({ page, section }, terms) {
  const isTop = section === page.sections[0];
  const link = element("a", isTop ? page.title : `${page.title} › ${section.heading}`);
  link.href = isTop ? page.address : `${page.address}#${section.anchor}`;
  return element("li", link, excerpt(section.text, terms));
}

function show(query) {
  const terms = stems(query);
  const results = find(query).slice(0, mostResults);
  const summary = results.length > 0 ? `The best pages for “${query}”:` : `No page was found for “${query}”. Try another word.`;
  document.getElementById("found").textContent = query ? summary : "Type a word into the field above.";
  document.getElementById("results").replaceChildren(...results.map((result) => item(result, terms)));
}

const field = document.querySelector("input[name=q]");
field.value = new URLSearchParams(location.search).get("q") ?? "";
show(field.value.trim());
