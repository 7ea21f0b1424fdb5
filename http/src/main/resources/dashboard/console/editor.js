import { h, p, useRef, useState } from "../ui/dom.js";
import { button } from "../ui/widgets.js";
import { complete } from "./completion.js";

/**
 * A text area for JSON, with buttons for what the schema allows at the cursor.
 * @param {{api?: Api.OpenApi, schema?: Api.Schema, text: string, setText: (text: string) => void}}
 *   props
 */
export function BodyEditor({ api, schema, text, setText }) {
  const area = useRef(/** @type {HTMLTextAreaElement | null} */ (null));
  const [cursor, setCursor] = useState(text.lastIndexOf("\n"));
  const { start, options } = api
    ? complete(api, schema, text.slice(0, cursor))
    : { start: 0, options: [] };
  const sync = () => {
    setText(area.current?.value ?? "");
    setCursor(area.current?.selectionStart ?? 0);
  };
  /** @param {string} option */
  const insert = (option) => {
    area.current?.setRangeText(option, start, cursor, "end");
    area.current?.focus();
    sync();
  };
  /** @param {KeyboardEvent} event */
  const onKeyDown = (event) => {
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey))
      area.current?.form?.requestSubmit();
  };
  return [
    h("textarea", {
      ref: area,
      name: "body",
      "aria-label": "Request body",
      rows: 8,
      spellcheck: false,
      value: text,
      onInput: sync,
      onKeyUp: sync,
      onClick: sync,
      onKeyDown,
    }),
    h(
      "div",
      { class: "chips completions", role: "group", "aria-label": "Completions" },
      options.map((option) => button(option.replace(/[": ]/g, ""), () => insert(option))),
    ),
    p("small muted", "Tab reaches the completions. Ctrl+Enter sends the request."),
  ];
}
