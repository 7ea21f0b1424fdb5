import { div, h, useState } from "./dom.js";
import { count } from "./format.js";
import { pager } from "./widgets.js";

/**
 * A heading, the cell of a row, and the class of both.
 * @template T
 * @typedef {[title: string, cell: (row: T) => Child, classes?: string]} Column
 */

/**
 * A table whose rows become labelled blocks on a narrow screen.
 * @template T
 * @param {T[]} rows
 * @param {(row: T) => string} key
 * @param {Column<T>[]} columns
 */
export function table(rows, key, columns) {
  const headings = columns.map(([title, , classes]) =>
    h(title ? "th" : "td", { class: classes }, title),
  );
  /** @param {T} row */
  const cells = (row) =>
    columns.map(([title, cell, classes]) =>
      h("td", { class: classes, "data-label": title }, cell(row)),
    );
  return div(
    "table",
    h(
      "table",
      null,
      h("thead", null, h("tr", null, headings)),
      h(
        "tbody",
        null,
        rows.map((row) => h("tr", { key: key(row) }, cells(row))),
      ),
    ),
  );
}

/**
 * Splits items into pages, and returns the current page with its controls.
 * @template T
 * @param {T[]} items
 * @param {number} size
 * @returns {[T[], Child]}
 */
export function usePages(items, size) {
  const [wanted, setPage] = useState(0);
  const last = Math.max(Math.ceil(items.length / size) - 1, 0);
  const page = Math.min(wanted, last);
  const shown = items.slice(page * size, (page + 1) * size);
  const position = `${count(page * size + 1)}–${count(page * size + shown.length)} of ${count(items.length)}`;
  return [
    shown,
    pager(
      position,
      page > 0 && (() => setPage(page - 1)),
      page < last && (() => setPage(page + 1)),
    ),
  ];
}
