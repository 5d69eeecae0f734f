// The manual's search. It replaces that of MkDocs, which takes `:` and `-` for operators, and
// needs a web server. A section is found if it has each word, or each "phrase in quotes".

const plain = (text) => text.toLowerCase().replace(/\s+/g, " ");

// Return the `sections` that match `query`: first a definition, then a heading, then whole words.
function search(sections, query) {
  const terms = (plain(query).match(/"[^"]+"|[^ "]+/g) ?? []).map((term) => term.replaceAll('"', ""));
  const phrase = terms.join(" ");
  const wholeWords = new RegExp(`(?<!\\w)${phrase.replace(/\W/g, "\\$&")}(?!\\w)`);
  const found = [];
  for (const { location, title, text, defines } of terms.length ? sections : []) {
    const heading = plain(title), body = plain(text);
    const matches = defines
      ? defines.some((word) => plain(word) === phrase)
      : terms.every((term) => heading.includes(term) || body.includes(term));
    if (!matches) continue;
    const position = [body.search(wholeWords), body.indexOf(phrase), body.indexOf(terms[0])].find((index) => index >= 0);
    const start = defines ? 0 : Math.max(0, (position ?? 0) - 60);
    const summary = text.replace(/\s+/g, " ").slice(start, start + 200);
    const merits = [Boolean(defines), wholeWords.test(heading), wholeWords.test(body), heading.includes(phrase), body.includes(phrase)];
    found.push({ location, title, summary, rank: merits.reduce((rank, merit) => 2 * rank + merit, 0) });
  }
  return found.sort((one, other) => other.rank - one.rank);
}

function element(name, ...children) {
  const made = document.createElement(name);
  made.append(...children);
  return made;
}

function resultElement({ location, title, summary }) {
  const link = element("a", title);
  link.href = `${base_url}/${location}`;
  return element("article", element("h3", link), element("p", summary));
}

// search/sections.js calls this. A page that is opened from a disk may load a script, but no JSON.
function startSearch(sections) {
  const input = document.getElementById("mkdocs-search-query");
  const list = document.getElementById("mkdocs-search-results");
  function showResults() {
    const found = search(sections, input.value);
    list.replaceChildren(...(found.length ? found.map(resultElement) : [element("p", list.dataset.noResultsText)]));
  }
  input.value = new URLSearchParams(window.location.search).get("q") ?? "";
  input.addEventListener("input", showResults);
  showResults();
}

if (document.getElementById("mkdocs-search-results")) {
  document.body.append(Object.assign(element("script"), { src: `${base_url}/search/sections.js` }));
}
