// What a page shows is in the address, as #page?name=value, so a link or a reload shows the same.
import {html} from "./dom.js";

/** A value may be a list. Empty ones are left out. */
export function address(page, parameters = {}) {
  const pairs = Object.entries(parameters).flatMap(([name, values]) => [values].flat().filter(Boolean).map(value => [name, value]));
  return pairs.length ? `#${page}?${new URLSearchParams(pairs)}` : `#${page}`;
}

export function place(hash = location.hash) {
  const [, page, query] = hash.match(/^#?([^?]*)(.*)/);
  return {page, parameters: new URLSearchParams(query)};
}

export const link = (text, page, parameters) => html("a", {href: address(page, parameters)}, text);
export const nodeLink = name => link(name, "node", {name});
