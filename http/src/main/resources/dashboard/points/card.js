// One point with its payload and actions. Long payloads are cut; the JSON dialog has the rest.
import { can } from "../api/access.js";
import { asText, isObject, pretty } from "../api/json.js";
import { Code } from "../ui/code.js";
import { ask, attempt, showDetails } from "../ui/dialog.js";
import { div, h, p, span } from "../ui/dom.js";
import { count, truncate } from "../ui/format.js";
import { badge, button, card } from "../ui/widgets.js";
import { editPoint } from "./edit.js";
import { pointName, postPoints, reloadPoint } from "./requests.js";
/** @import { Scope } from "./view.js" */

const MAX_ENTRIES = 12;
const MAX_CHARACTERS = 280;
const MAX_DEPTH = 2;

/**
 * @param {unknown} value
 * @returns {Child}
 */
function readable(value, depth = 0) {
  /** @param {unknown[]} all */
  const rest = (all) =>
    all.length > MAX_ENTRIES && span("small muted", `${count(all.length - MAX_ENTRIES)} more`);
  if (Array.isArray(value) && value.length > 0) {
    return div(
      "chips",
      value
        .slice(0, MAX_ENTRIES)
        .map((each) => span("tag", truncate(asText(each), MAX_CHARACTERS))),
      rest(value),
    );
  }
  const entries = isObject(value) && depth < MAX_DEPTH ? Object.entries(value) : [];
  if (entries.length === 0)
    return span(
      typeof value === "string" ? "" : "json-literal",
      truncate(asText(value), MAX_CHARACTERS),
    );
  return [
    h(
      "dl",
      null,
      entries
        .slice(0, MAX_ENTRIES)
        .map(([key, each]) => [
          h("dt", null, truncate(key, MAX_CHARACTERS)),
          h("dd", null, readable(each, depth + 1)),
        ]),
    ),
    rest(entries),
  ];
}

/**
 * @param {Scope} scope
 * @param {Api.Point} point
 */
export function pointCard({ collection, using, update }, point) {
  const id = asText(point.id);
  const inspect = async () =>
    showDetails(`Point ${id}`, h(Code, { text: pretty(await reloadPoint(collection, point)) }));
  return card(
    `Point ${id}`,
    [
      point.shard_key != null && span("tag", asText(point.shard_key)),
      point.score != null && badge("busy", `Score ${Number(asText(point.score)).toPrecision(4)}`),
    ],
    div(
      "payload",
      Object.keys(point.payload ?? {}).length ? readable(point.payload) : p("muted", "No payload"),
    ),
    h(
      "footer",
      { class: "chips" },
      using !== undefined &&
        button(
          "Find similar",
          () =>
            update({
              similar: id,
              key: JSON.stringify(point.shard_key) ?? "",
              tab: "",
              search: "",
            }),
          "quiet",
        ),
      button("JSON", () => attempt(inspect), "quiet"),
      can.changePoints(collection) && [
        button("Edit", () => attempt(() => editPoint(collection, point)), "quiet"),
        button("Delete", () => remove(collection, point), "quiet danger"),
      ],
    ),
  );
}

/**
 * @param {string} collection
 * @param {Api.Point} point
 */
function remove(collection, point) {
  const { id, shard_key } = point;
  ask({
    title: "Delete point",
    text: `This permanently deletes ${pointName(point)} from “${collection}”.`,
    verb: "Delete point",
    destructive: true,
    run: () => postPoints(collection, "/delete?wait=true", { points: [id], shard_key }),
    done: "The point was deleted.",
  });
}
