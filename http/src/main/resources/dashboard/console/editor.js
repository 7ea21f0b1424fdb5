import { h, useLayoutEffect, useMemo } from "../ui/dom.js";
import { button } from "../ui/widgets.js";
import { complete } from "./completion.js";
import { completePath, endpointsOf, findEndpoint } from "./endpoints.js";
/** @import { Block } from "./script.js" */

/**
 * The script, and the selection in it.
 * @typedef {{script: string, from: number, to: number}} Draft
 */

/** More paths would push the rest of the page away. */
const MAX_PATHS = 8;

const area = () => /** @type {HTMLTextAreaElement} */ (document.getElementById("script"));

/** @returns {Draft} */
export function currentDraft() {
  const { value, selectionStart, selectionEnd } = area();
  return { script: value, from: selectionStart, to: selectionEnd };
}

/**
 * Replaces a range of the script, and shows the cursor after the new text.
 * @param {number} from
 * @param {number} to
 * @param {string} text
 */
export function replaceRange(from, to, text) {
  area().setRangeText(text, from, to, "end");
  // A browser scrolls to the cursor only when the text area gains the focus.
  area().blur();
  area().focus();
  area().dispatchEvent(new Event("input"));
}

/**
 * Lists the paths, keys or values that can replace the text from `start` up to the cursor.
 * @param {Api.OpenApi} api
 * @param {Block} block
 * @param {Draft} draft
 */
function completions(api, { method, target, tail, rest }, { script, to: cursor }) {
  const endpoints = endpointsOf(api);
  if (cursor === tail && script.endsWith(target, cursor)) {
    const paths = completePath(endpoints, method, target);
    return { start: tail - target.length, options: paths.slice(0, MAX_PATHS) };
  }
  const schema = findEndpoint(endpoints, method, target)?.body;
  const { start, options } = complete(api, schema, rest.slice(0, Math.max(cursor - tail, 0)));
  // Comments are blank in `rest`, and a completion must not go into one.
  const line = script.slice(Math.max(script.lastIndexOf("\n", cursor - 1), tail), cursor);
  return { start: tail + start, options: rest.endsWith(line, cursor - tail) ? options : [] };
}

/**
 * A text area for the script, with buttons for what the API allows at the cursor.
 * @param {object} props
 * @param {Api.OpenApi | undefined} props.api
 * @param {Draft} props.draft
 * @param {Block | undefined} props.block the request at the cursor
 * @param {(draft: Draft) => void} props.change
 * @param {(all: boolean) => void} props.run
 */
export function ScriptEditor({ api, draft, block, change, run }) {
  useLayoutEffect(() => area().setSelectionRange(draft.from, draft.to), []);
  const { start, options } = useMemo(
    () => (api && block ? completions(api, block, draft) : { start: 0, options: [] }),
    [api, draft],
  );
  const sync = () => change(currentDraft());
  /** @param {KeyboardEvent} event */
  const onKeyDown = (event) => {
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    run(event.shiftKey);
  };
  return [
    h("textarea", {
      id: "script",
      name: "script",
      "aria-label": "Script",
      rows: 21,
      spellcheck: false,
      value: draft.script,
      onInput: sync,
      onKeyUp: sync,
      onClick: sync,
      onSelect: sync,
      onKeyDown,
    }),
    h(
      "div",
      { class: "chips completions", role: "group", "aria-label": "Completions" },
      options.map((option) =>
        button(option.replace(/[": ]/g, ""), () => replaceRange(start, draft.to, option)),
      ),
    ),
  ];
}
