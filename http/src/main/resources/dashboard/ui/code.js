import { h, span, useMemo } from "./dom.js";
import { truncate } from "./format.js";

/** Longer text would make the page sluggish. */
const MAX_CHARACTERS = 100_000;
const TOKEN = /("(?:[^"\\\n]|\\.)*":?|-?\b\d[\d.eE+-]*|\b(?:true|false|null)\b)/;

/** @param {string} token */
function kind(token) {
  if (token.endsWith(":")) return "json-key";
  return token.startsWith('"') ? "json-string" : "json-literal";
}

/**
 * Shows JSON text with syntax colours.
 * @param {{text: string}} props
 */
export function Code({ text }) {
  return useMemo(
    () =>
      h(
        "pre",
        { tabIndex: 0 },
        truncate(text, MAX_CHARACTERS)
          .split(TOKEN)
          .map((part, index) => (index % 2 ? span(kind(part), part) : part)),
      ),
    [text],
  );
}
