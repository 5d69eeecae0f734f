// The manual's search. It replaces that of MkDocs, which takes `:` and `-` for operators.
// A section is found if it has each word, or each "phrase in quotes", as it was typed.

const plain = (text) => text.toLowerCase().replace(/\s+/g, " ");

function search(sections, query) {
  const terms = (plain(query).match(/"[^"]+"|[^ "]+/g) ?? []).map((term) => term.replaceAll('"', ""));
  const phrase = terms.join(" ");
  const found = [];
  for (const { location, title, text } of terms.length ? sections : []) {
    const heading = plain(title), body = plain(text);
    if (!terms.every((term) => heading.includes(term) || body.includes(term))) continue;
    const start = Math.max(0, body.indexOf(body.includes(phrase) ? phrase : terms[0]) - 60);
    const summary = text.replace(/\s+/g, " ").slice(start, start + 200);
    const rank = 2 * heading.includes(phrase) + body.includes(phrase);
    found.push({ location, title, summary, rank });
  }
  return found.sort((one, other) => other.rank - one.rank);
}

let sections = [];

globalThis.onmessage = async ({ data }) => {
  if (!data.init) return postMessage({ results: search(sections, data.query) });
  const index = await (await fetch("search_index.json")).json();
  sections = index.docs.filter((section) => section.location.includes("#")); // a page repeats them
  postMessage({ config: index.config });
  postMessage({ allowSearch: true });
};
