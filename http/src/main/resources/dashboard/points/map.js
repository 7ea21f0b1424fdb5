import { asText } from "../api/json.js";
import { div, h, p, useMemo, useState } from "../ui/dom.js";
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
 * The server finds the neighbours, so any vector type works and no vector is downloaded.
 * @param {Scope} scope
 * @param {AbortSignal} signal
 * @returns {Promise<PlacedPoint[]>} from left to right
 */
async function loadSample({ collection, using, filter }, signal) {
  /** @type {Api.Matrix} */
  const graph = await postPoints(
    collection,
    "/search/matrix/offsets",
    { sample: SAMPLE_SIZE, limit: NEIGHBOURS, using, filter: filter() },
    signal,
  );
  /** @type {Api.Point[]} */
  const points = await postPoints(collection, "", { ids: graph.ids, with_payload: true }, signal);
  const byId = new Map(points.map((point) => [asText(point.id), point]));
  return layOut(graph)
    .flatMap((position, index) => {
      const point = byId.get(asText(graph.ids[index]));
      return point ? { ...point, ...position } : [];
    })
    .sort((a, b) => a.x - b.x);
}

/**
 * Shows a random sample in two dimensions.
 * @param {Scope} scope
 */
export function PointMap(scope) {
  const sample = useResource((signal) => loadSample(scope, signal), []);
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
  const [selected, setSelected] = useState(0);
  const { colours, legend } = useMemo(() => colourBy(points, field), [points, field]);
  /** @param {KeyboardEvent} event */
  const onKeyDown = ({ key }) =>
    setSelected((selected + (KEY_STEPS[key] ?? 0) + points.length) % points.length);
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
