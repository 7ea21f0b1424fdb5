import { parse } from "../api/json.js";
import { div } from "../ui/dom.js";
import { loaded, useResource } from "../ui/resource.js";
import { button, empty, notice, pager } from "../ui/widgets.js";
import { pointCard } from "./card.js";
import { parseId } from "./filter.js";
import { pointName, postPoints } from "./requests.js";
/** @import { Scope } from "./view.js" */

/**
 * Pages through the matching points, by id, by a text, or by similarity to one point.
 * @param {Scope} scope
 */
export function PointList(scope) {
  const { shardKey, pages, search, similar, update } = scope;
  const offsets = /** @type {Api.Id[]} */ (parse(`[${pages}]`));
  /** @param {Api.Id[]} next */
  const turnTo = (next) => update({ pages: JSON.stringify(next).slice(1, -1) });
  const page = useResource((signal) => loadPage(scope, offsets.at(-1), signal), []);
  return [
    similar &&
      notice(
        "busy",
        `Nearest to ${pointName({ id: similar, shard_key: shardKey })}${search && `, among those that match “${search}”`}`,
        button("Show all", () => update({ similar: "" })),
      ),
    loaded(page, "points", ({ points, next_page_offset: next }) => [
      points.length
        ? div(
            "points",
            points.map((point) => pointCard(scope, point)),
          )
        : div("card", noPoints(scope)),
      pager(
        `Page ${offsets.length + 1}`,
        offsets.length > 0 && (() => turnTo(offsets.slice(0, -1))),
        next != null && (() => turnTo([...offsets, next])),
      ),
    ]),
  ];
}

/** @param {Scope} scope */
function noPoints({ shardKey, pages, search, similar }) {
  if (pages) return empty("No more points", "The previous page is the last.");
  if (search) return empty("No points", "Nothing matches the search.");
  if (similar) return empty("No points", "No other point has this vector.");
  return empty("No points", `The ${shardKey == null ? "collection" : "shard key"} is empty.`);
}

/**
 * @param {Scope} scope
 * @param {Api.Id | undefined} offset
 * @param {AbortSignal} signal
 * @returns {Promise<Api.Page>}
 */
async function loadPage(scope, offset, signal) {
  const { collection, shardKey, using, similar, textQuery, pageSize, filter } = scope;
  const ranking = similar ? { using, query: parseId(similar) } : textQuery;
  const body = {
    shard_key: shardKey,
    filter: filter(),
    offset,
    limit: pageSize,
    with_payload: true,
  };
  if (!ranking) return postPoints(collection, "/scroll", body, signal);
  /** @type {Api.Page} */
  const { points } = await postPoints(collection, "/query", { ...body, ...ranking }, signal);
  return {
    points,
    next_page_offset: points.length < pageSize ? null : Number(offset ?? 0) + pageSize,
  };
}
