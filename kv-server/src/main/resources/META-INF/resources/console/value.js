// Turns the bytes of a value into the text of a field, and back. An edit changes no byte that the user has not typed over.
import {utf8} from "./api.js";
import {compact, indented} from "./format.js";

const HEX_BYTES_SHOWN = 4096;
const CONTROL = /[\0-\x08\x0b\x0c\x0e-\x1f]/;

/**
 * `plain` is the value as it is stored, and `text` is what the user edits.
 * `whyReadOnly` is set if the text of a field cannot be turned into the same bytes again.
 */
export function editable(bytes) {
  const plain = decoded(bytes);
  if (plain === null || CONTROL.test(plain)) {
    return {bytes, plain: hex(bytes), text: hex(bytes), whyReadOnly: "Binary values are shown in hex, and cannot be edited here."};
  }
  // A text field turns every line end into a line feed.
  const [lineEnd = "\n", otherEnd] = new Set(plain.match(/\r\n|\r|\n/g));
  const whyReadOnly = otherEnd && "It has several kinds of line ends, which an edit here would not keep.";
  const isJson = /^[{[]/.test(plain) && !jsonError(plain);
  // Only JSON without white space of its own can be indented, and stored again as it was.
  const isIndented = isJson && compact(plain) === plain;
  const text = isIndented ? indented(plain) : plain.replace(/\r\n?/g, "\n");
  return {bytes, plain, text, lineEnd, isJson, isIndented, whyReadOnly};
}

/** The bytes of a value after its text was edited. */
export function edited(value, text, isJson) {
  if (text === value.text) return value.bytes;
  const error = isJson && jsonError(text);
  if (error) throw new Error(`Nothing was saved, because this is not JSON: ${error}`);
  return utf8(isJson && value.isIndented ? compact(text) : text.replaceAll("\n", value.lineEnd));
}

function decoded(bytes) {
  try {
    return new TextDecoder("utf-8", {fatal: true, ignoreBOM: true}).decode(bytes);
  } catch {
    return null;
  }
}

function jsonError(text) {
  try {
    JSON.parse(text);
    return null;
  } catch (error) {
    return error.message;
  }
}

function hex(bytes) {
  const shown = Array.from(bytes.subarray(0, HEX_BYTES_SHOWN), byte => byte.toString(16).padStart(2, "0"));
  return shown.join(" ") + (bytes.length > HEX_BYTES_SHOWN ? " …" : "");
}
