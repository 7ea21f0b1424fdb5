import { asText } from "../api/json.js";
import { div, h, p, useMemo, useRef, useState } from "../ui/dom.js";
import { picker } from "../ui/fields.js";
import { plural, truncate } from "../ui/format.js";
import { loaded, useResource } from "../ui/resource.js";
import { card, empty } from "../ui/widgets.js";
import { pointCard } from "./card.js";
import { colourBy, defaultField } from "./colours.js";
import { fieldsOf } from "./filter.js";
import { layOut } from "./layout.js";
import { postPoints } from "./requests.js";
/** @import { Scope } from "./view.js" */
/** @import { Position } from "./layout.js" */

const SAMPLE_SIZE = 500;
const NEIGHBOURS = 10;
/** @type {Record<string, number>} */
const KEY_STEPS = { ArrowLeft: -1, ArrowRight: 1 };

/** @typedef {Api.Point & Position} PlacedPoint */

/**
 * Places a random sample, from left to right. The server finds the neighbours, so any
 * vector type works and no vector is downloaded.
 * @param {Scope} scope
 * @param {AbortSignal} signal
 * @returns {Promise<PlacedPoint[]>} without their payloads
 */
async function placeSample({ collection, shardKey, using, filter }, signal) {
  /** @type {Api.Matrix} */
  const graph = await postPoints(
    collection,
    "/search/matrix/offsets",
    { sample: SAMPLE_SIZE, limit: NEIGHBOURS, using, shard_key: shardKey, filter: filter() },
    signal,
  );
  return layOut(graph)
    .map((position, index) => ({ id: graph.ids[index] ?? "", ...position }))
    .sort((a, b) => a.x - b.x);
}

/**
 * Adds the current payloads to a sample, and drops the points that have been deleted.
 * @param {Scope} scope
 * @param {PlacedPoint[]} sample
 * @param {AbortSignal} signal
 * @returns {Promise<PlacedPoint[]>}
 */
async function loadPayloads({ collection, shardKey }, sample, signal) {
  const body = { ids: sample.map(({ id }) => id), shard_key: shardKey, with_payload: true };
  /** @type {Api.Point[]} */
  const points = await postPoints(collection, "", body, signal);
  const byId = new Map(points.map((point) => [asText(point.id), point]));
  return sample.flatMap((placed) => {
    const point = byId.get(asText(placed.id));
    return point ? { ...placed, ...point } : [];
  });
}

/**
 * Shows a random sample in two dimensions. An edit or a deletion keeps the sample.
 * @param {Scope} scope
 */
export function PointMap(scope) {
  const placed = useRef(/** @type {PlacedPoint[] | null} */ (null));
  const sample = useResource(
    async (signal) =>
      loadPayloads(scope, (placed.current ??= await placeSample(scope, signal)), signal),
    [],
  );
  return loaded(sample, "a sample", (points) =>
    points.length
      ? h(Scatter, { scope, points })
      : div(
          "card",
          empty("Nothing to map", "A map needs at least two matching points with this vector."),
        ),
  );
}

/** @param {{scope: Scope, points: PlacedPoint[]}} props */
function Scatter({ scope, points }) {
  const fields = useMemo(() => fieldsOf(points, (value) => value != null), [points]);
  const [field, setField] = useState(() => defaultField(points, fields));
  const [selectedId, setSelectedId] = useState(asText(points[0]?.id));
  const selected = points.findIndex(({ id }) => asText(id) === selectedId);
  /** @param {number} index */
  const setSelected = (index) => setSelectedId(asText(points.at(index % points.length)?.id));
  const { colours, legend } = useMemo(() => colourBy(points, field), [points, field]);
  /** @param {KeyboardEvent} event */
  const onKeyDown = ({ key }) => {
    const step = KEY_STEPS[key];
    if (step) setSelected(selected + step);
  };
  /** @param {Position} position */
  const centre = ({ x, y }) => ({ cx: `${4 + 92 * x}%`, cy: `${4 + 92 * y}%` });
  const dots = points.map((point, index) =>
    h(
      "circle",
      {
        ...centre(point),
        r: 4.5,
        style: { fill: colours[index] },
        onClick: () => setSelected(index),
      },
      h("title", null, `Point ${asText(point.id)}`),
    ),
  );
  const point = points[selected];
  return div(
    "with-panel",
    card(
      `Map of ${plural(points.length, "point")}`,
      fields.length > 0 && picker("Colour by", fields, field, setField),
      h(
        "svg",
        { class: "scatter", tabindex: 0, role: "img", "aria-label": "Similarity map", onKeyDown },
        dots,
        point && h("circle", { ...centre(point), r: 8, class: "selected" }),
      ),
      div(
        "row legend small",
        legend.map(([label, colour]) =>
          h("span", { class: "dot", style: { "--tone": colour } }, truncate(label, 40)),
        ),
      ),
      p(
        "small muted",
        "Similar points are close together. Select one by clicking, or with the ← and → keys.",
      ),
    ),
    point && pointCard(scope, point),
  );
}
