// Builds elements. Text is never parsed as HTML, so no key or value can inject any.

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") element[name] = value;
    else if (value !== false) element.setAttribute(name, value);
  }
  element.append(...children.flat().filter(child => child !== false));
  return element;
}

export const html = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);
export const svg = (tag, attributes, ...children) =>
  fill(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);

export const panel = (...children) => html("section", {class: "card"}, ...children);
export const card = (title, ...children) => panel(html("h2", {}, title), ...children);
export const tile = (name, value, note) =>
  html("div", {class: "card", role: "group", "aria-label": name}, muted(name), html("strong", {}, value), muted(note));
export const facts = values =>
  html("dl", {}, Object.entries(values).flatMap(([name, value]) => [html("dt", {}, name), html("dd", {}, value || "–")]));
export const notice = text => html("p", {class: "summary warn", role: "note"}, text);
export const code = text => html("code", {}, text);
export const badge = (tone, text) => html("span", {class: `badge ${tone}`}, text);
export const muted = (...children) => html("p", {class: "muted"}, ...children);
export const label = (text, input) => html("label", {}, text, input);
export const button = (text, onclick, attributes) => html("button", {type: "button", onclick, ...attributes}, text);
export const submit = text => html("button", {class: "primary"}, text);
export const problemLine = () => html("p", {class: "problem", role: "alert"});

export function form(action, ...children) {
  const onsubmit = event => {
    event.preventDefault();
    action();
  };
  return html("form", {onsubmit}, ...children);
}

/** A column of numbers. */
export const right = title => ({title, class: "number"});

export function table(name, columns, rows) {
  const row = (tag, cells) => html("tr", {}, cells.map((cell, i) => html(tag, {class: columns[i].class ?? false}, cell)));
  const titles = columns.map(column => column.title ?? column);
  return html("div", {class: "scroll", tabindex: 0, role: "region", "aria-label": name},
    html("table", {}, html("thead", {}, row("th", titles)), html("tbody", {}, rows.map(cells => row("td", cells)))));
}

/** Like replaceChildren, but leaves equal elements in place, with their focus and selection. */
export function update(parent, ...children) {
  children.forEach((next, i) => {
    const old = parent.childNodes[i];
    if (old?.isEqualNode(next)) return;
    if (!old) parent.append(next);
    else if (old.cloneNode().isEqualNode(next.cloneNode())) update(old, ...next.childNodes);
    else old.replaceWith(next);
  });
  while (parent.childNodes.length > children.length) parent.lastChild.remove();
}

/** Runs an action, and shows its error in a problem line. */
export async function report(line, action) {
  try {
    await action();
    update(line);
  } catch (error) {
    update(line, new Text(error.message));
  }
}
