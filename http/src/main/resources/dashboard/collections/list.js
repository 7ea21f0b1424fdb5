import { routeTo } from "../app/router.js";
import { collectionCondition } from "../cluster/model.js";
import { h, useMemo, useState, valueOf } from "../ui/dom.js";
import { table, usePages } from "../ui/table.js";
import { empty, link } from "../ui/widgets.js";
/** @import { Column } from "../ui/table.js" */

/** @type {Record<Tone, number>} */
const URGENCY = { bad: 2, warn: 1, busy: 0, plain: 0, good: 0 };

/** @param {string} collection */
export const collectionLink = (collection) =>
  link(collection, routeTo("collections", { collection }), "name");

/**
 * Returns a search box, and a paged table of the matching collections with failing ones first.
 * @param {Api.Overview} overview
 * @param {number} pageSize
 */
export function useCollectionList(overview, pageSize) {
  const [query, setQuery] = useState("");
  const sorted = useMemo(() => {
    /** @param {Api.Collection} collection */
    const urgency = (collection) => URGENCY[collectionCondition(overview, collection)[0]];
    return overview.collections.toSorted(
      (a, b) => urgency(b) - urgency(a) || a.name.localeCompare(b.name),
    );
  }, [overview]);
  const matches = sorted.filter(({ name, aliases }) =>
    [name, ...aliases].some((each) => each.toLowerCase().includes(query.toLowerCase())),
  );
  const [rows, pages] = usePages(matches, pageSize);
  const label = "Find a collection";
  return {
    search: h("input", {
      type: "search",
      name: "find",
      placeholder: label,
      "aria-label": label,
      value: query,
      onInput: (event) => setQuery(valueOf(event)),
    }),
    /** @param {Column<Api.Collection>[]} columns */
    list: (columns) =>
      rows.length
        ? [table(rows, (row) => row.name, columns), pages]
        : empty("No match", `No name or alias contains “${query}”.`),
  };
}
