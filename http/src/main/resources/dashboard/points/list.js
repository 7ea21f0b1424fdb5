import { div, useState } from "../ui/dom.js";
import { loaded, useResource } from "../ui/resource.js";
import { button, empty, notice, pager } from "../ui/widgets.js";
import { pointCard } from "./card.js";
import { parseId } from "./filter.js";
import { postPoints } from "./requests.js";
/** @import { Scope } from "./view.js" */

/**
 * Pages through the matching points, by id, by a text, or by similarity to one point.
 * @param {Scope} scope
 */
export function PointList(scope) {
  const { collection, similar, update } = scope;
  const [offsets, setOffsets] = useState(/** @type {Api.Id[]} */ ([]));
  const page = useResource(
    (signal) => loadPage(scope, offsets.at(-1), signal),
    [collection, offsets],
  );
  return [
    similar &&
      notice(
        "busy",
        `Nearest to point ${similar}`,
        button("Show all", () => update({ similar: "" })),
      ),
    loaded(page, "points", ({ points, next_page_offset: next }) => [
      points.length
        ? div(
            "points",
            points.map((point) => pointCard(scope, point)),
          )
        : div(
            "card",
            empty("No points", "The collection is empty, or nothing matches the search."),
          ),
      pager(
        `Page ${offsets.length + 1}`,
        offsets.length > 0 && (() => setOffsets(offsets.slice(0, -1))),
        next != null && (() => setOffsets([...offsets, next])),
      ),
    ]),
  ];
}

/**
 * @param {Scope} scope
 * @param {Api.Id | undefined} offset
 * @param {AbortSignal} signal
 * @returns {Promise<Api.Page>}
 */
async function loadPage(scope, offset, signal) {
  const { collection, using, similar, textQuery, pageSize, filter } = scope;
  const ranking = similar ? { using, query: parseId(similar) } : textQuery;
  const body = { filter: filter(), offset, limit: pageSize, with_payload: true };
  if (!ranking) return postPoints(collection, "/scroll", body, signal);
  /** @type {Api.Page} */
  const { points } = await postPoints(collection, "/query", { ...body, ...ranking }, signal);
  return {
    points,
    next_page_offset: points.length < pageSize ? null : Number(offset ?? 0) + pageSize,
  };
}
