import { seededRandom } from "./random.js";

/** @typedef {{x: number, y: number}} Position */

const EPOCHS = 300;
const REPULSIONS_PER_EDGE = 4;
const MAX_STEP = 4;
/** A pull to the centre, which keeps unconnected groups from drifting far apart. */
const GRAVITY = 0.08;

/**
 * Moves `a` away from `b`, or towards it if the force is negative.
 * @param {Position} a
 * @param {Position} b
 * @param {(squaredDistance: number) => number} force
 * @param {number} rate
 */
function push(a, b, force, rate) {
  const dx = a.x - b.x;
  const dy = a.y - b.y;
  const squared = dx * dx + dy * dy + 1e-3;
  const scale = rate * Math.min(force(squared), MAX_STEP / Math.sqrt(squared));
  a.x += scale * dx;
  a.y += scale * dy;
}

/** @param {number} squared */
const attraction = (squared) => -2 / (1 + squared);

/** @param {number} squared */
const repulsion = (squared) => 2 / (squared * (1 + squared));

/**
 * Places a nearest-neighbour graph in the unit square. As in UMAP's layout stage, neighbours
 * attract each other and random pairs repel.
 * @param {Api.Matrix} graph
 * @returns {Position[]} in the order of the graph's ids
 */
export function layOut({ ids, offsets_row, offsets_col }) {
  const random = seededRandom();
  const nodes = ids.map(() => ({ x: random(), y: random() }));
  for (let epoch = 0; epoch < EPOCHS; epoch++) {
    const rate = 1 - epoch / EPOCHS;
    for (const node of nodes) push(node, { x: 0, y: 0 }, () => -GRAVITY, rate);
    // Weak repulsion at first lets groups gather before they spread.
    const repulsions = epoch < EPOCHS / 4 ? 1 : REPULSIONS_PER_EDGE;
    offsets_row.forEach((row, edge) => {
      const a = nodes[row];
      const b = nodes[offsets_col[edge] ?? row];
      if (!a || !b) return;
      push(a, b, attraction, rate);
      push(b, a, attraction, rate);
      for (let i = 0; i < repulsions; i++)
        push(a, nodes[Math.floor(random() * nodes.length)] ?? a, repulsion, rate);
    });
  }
  for (const axis of /** @type {const} */ (["x", "y"])) {
    const values = nodes.map((node) => node[axis]);
    const min = Math.min(...values);
    const range = Math.max(...values) - min || 1;
    for (const node of nodes) node[axis] = (node[axis] - min) / range;
  }
  return nodes;
}
