// Numbers, keys and JSON for people.
import {utf8} from "./api.js";

const FORMATS = [0, 1, 2].map(digits => new Intl.NumberFormat("en", {maximumFractionDigits: digits}));

export const number = (value, digits = 0) => (Number.isFinite(value) ? FORMATS[digits].format(value) : "–");
export const shardName = shard => (shard < 0 ? "meta group" : `shard ${shard}`);
export const words = constant => constant.toLowerCase().replaceAll("_", " ");
export const counted = (count, noun) => `${number(count)} ${noun}${count === 1 ? "" : "s"}`;
export const sum = values => values.reduce((a, b) => a + b, 0);

const MOMENT = new Intl.DateTimeFormat("en", {dateStyle: "medium", timeStyle: "medium", hourCycle: "h23"});
export const moment = ms => MOMENT.format(ms);

// Sizes and durations read as those of `kv`.
export function bytes(count) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, count)) / 10));
  return `${(count / 1024 ** power).toFixed(power ? 1 : 0)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

export function duration(ms) {
  const [seconds, minutes, hours, days] = [1, 60, 3600, 86_400].map(unit => Math.floor(ms / 1000 / unit));
  if (seconds < 10) return `${(ms / 1000).toFixed(1)} s`;
  if (seconds < 100) return `${seconds} s`;
  if (minutes < 100) return `${minutes} min`;
  return hours < 48 ? `${hours} h` : `${days} d`;
}

/** Bytes, which the API gives either as a text or in Base64, and a name for them. */
export function named(text, base64) {
  if (text !== undefined) return {name: text, bytes: utf8(text)};
  const bytes = Uint8Array.from(atob(base64), character => character.charCodeAt(0));
  return {name: `x'${Array.from(bytes, byte => byte.toString(16).padStart(2, "0")).join("")}'`, bytes};
}

// These work on the text, because JSON.parse rounds large numbers and reorders members.
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{}|\[]|[{}[\],:]|\s+/g;
const INDENT_MAX = 20;

export const compact = json => json.replace(TOKEN, token => token.trim());

/** The members of an object or the elements of an array, each as its own text. */
export function parts(json) {
  const found = json.trimStart().startsWith("[") ? [] : {};
  let [depth, from, name] = [0, 0, null];
  for (const {0: token, index} of json.matchAll(TOKEN)) {
    if (depth === 1 && [":", ",", "}", "]"].includes(token)) {
      const text = json.slice(from, index).trim();
      if (token === ":") name = JSON.parse(text);
      else if (text) found[name ?? found.length] = text;
      from = index + 1;
    }
    if ((token === "{" || token === "[") && ++depth === 1) from = index + 1;
    if (token === "}" || token === "]") depth--;
  }
  return found;
}

export function indented(json) {
  let depth = 0;
  const newline = change => "\n" + "  ".repeat(Math.min(INDENT_MAX, (depth += change)));
  return json.replace(TOKEN, token => {
    if (token === "{" || token === "[") return token + newline(1);
    if (token === "}" || token === "]") return newline(-1) + token;
    if (token === ",") return token + newline(0);
    return token === ":" ? ": " : token.trim();
  });
}
