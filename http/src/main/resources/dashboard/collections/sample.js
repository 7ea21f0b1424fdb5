// A generated collection for a first look at an empty node.
import { path, request } from "../api/client.js";
import { seededRandom } from "../points/random.js";

export const SAMPLE_NAME = "sample-coffee";
const POINTS_PER_ORIGIN = 100;
const NOTES = ["berry", "citrus", "jasmine", "caramel", "chocolate", "hazelnut", "spice", "cedar"];
const ROASTS = ["light", "medium", "dark"];
/** The strength of each note, by origin. */
const TASTES = {
  Ethiopia: [6, 5, 8, 1, 1, 0, 1, 0],
  Kenya: [8, 7, 3, 2, 0, 0, 1, 1],
  Colombia: [3, 5, 1, 7, 4, 3, 0, 0],
  Brazil: [0, 1, 0, 5, 7, 8, 1, 1],
  Guatemala: [2, 2, 1, 4, 7, 3, 5, 1],
  Sumatra: [0, 0, 0, 1, 5, 2, 6, 8],
};

function samplePoints() {
  const random = seededRandom();
  return Array.from({ length: POINTS_PER_ORIGIN }, () => Object.entries(TASTES))
    .flat()
    .map(([origin, taste], index) => {
      const id = index + 1;
      const vector = taste.map((strength) => strength + 6 * random());
      const notes = NOTES.filter((_, note) => (vector[note] ?? 0) > 8);
      const roast = ROASTS[Math.floor(random() * ROASTS.length)];
      return {
        id,
        vector,
        payload: {
          name: `${origin} lot ${id}`,
          origin,
          roast,
          notes,
          price: Math.round(9 + 20 * random()),
        },
      };
    });
}

export async function createSample() {
  const target = path`/collections/${SAMPLE_NAME}`;
  await request("PUT", target, { vectors: { size: NOTES.length, distance: "Cosine" } });
  await request("PUT", `${target}/index?wait=true`, {
    field_name: "origin",
    field_schema: "keyword",
  });
  await request("PUT", `${target}/points?wait=true`, { points: samplePoints() });
}
