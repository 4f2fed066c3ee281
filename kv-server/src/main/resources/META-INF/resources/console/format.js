// Numbers and JSON for people.
const FORMATS = [0, 1, 2].map(digits => new Intl.NumberFormat("en", {maximumFractionDigits: digits}));

export const number = (value, digits = 0) => (Number.isFinite(value) ? FORMATS[digits].format(value) : "–");
export const shardName = shard => (shard < 0 ? "meta group" : `shard ${shard}`);
export const words = constant => constant.toLowerCase().replaceAll("_", " ");
export const replicaBytes = replica => replica.table_bytes + replica.log_bytes;

export function bytes(count) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, count)) / 10));
  return `${number(count / 1024 ** power, 1)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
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
