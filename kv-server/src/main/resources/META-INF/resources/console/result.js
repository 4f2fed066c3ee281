// The rows of a statement as a table and as CSV. Each cell is its JSON text, so a number keeps every digit.
import {code, html, right, table} from "./dom.js";

const CELL_CHARACTERS_MAX = 300;

const isNumber = json => /^[-\d]/.test(json);
const text = json => (json.startsWith('"') ? JSON.parse(json) : json);

export function resultTable(columns, rows, allDigits) {
  const holdsNumbers = i => rows.some(row => isNumber(row[i])) && rows.every(row => isNumber(row[i]) || row[i] === "null");
  return table("Result", columns.map((name, i) => (holdsNumbers(i) ? right(name) : name)),
    rows.map(row => row.map(json => cell(json, allDigits))));
}

function cell(json, allDigits) {
  if (json === "null") return html("span", {class: "muted"}, "NULL");
  if (isNumber(json)) return html("code", {title: json}, allDigits ? json : readable(json));
  const whole = text(json);
  return code(whole.length > CELL_CHARACTERS_MAX ? `${whole.slice(0, CELL_CHARACTERS_MAX)}…` : whole);
}

/**
 * Cuts a long fraction, visibly. Below 1, the zeros after the point do not count.
 * Thousands are not grouped, because a number may be a year, a postal code or an id.
 */
function readable(json) {
  const [, sign, whole, fraction, exponent] = json.match(/^(-?)(\d+)([.\d]*)(.*)/);
  const kept = fraction.replace(whole === "0" ? /^(\.0*[1-9]\d\d)\d+/ : /^(\.\d{3})\d+/, "$1…");
  return sign + whole + kept + exponent;
}

/** A spreadsheet would run a text that begins like a formula, unless an apostrophe comes first. */
const quoted = cell => `"${cell.replace(/^(?=[\t\r\n]|\s*[-+=@－＋＝＠])/, "'").replaceAll('"', '""')}"`;
const field = json => (json === "null" ? "" : isNumber(json) ? json : quoted(text(json)));

export const csvLines = rows => new Blob(rows.map(row => `${row.map(field).join(",")}\r\n`));

/** With a byte order mark, without which Excel does not read UTF-8. */
export function downloadCsv(columns, lines) {
  const href = URL.createObjectURL(new Blob([`\ufeff${columns.map(quoted).join(",")}\r\n`, ...lines], {type: "text/csv"}));
  html("a", {href, download: "result.csv"}).click();
  URL.revokeObjectURL(href);
}
