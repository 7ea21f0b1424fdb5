import { h } from "./dom.js";

/** Outlines on a grid of 20 by 20. */
const PATHS = {
  cluster: "M7.5 2.5h5v5h-5zM2 12.5h5v5H2zM13 12.5h5v5h-5zM10 7.5V10M4.5 12.5V10h11v2.5",
  collections: "M10 2.5l7.5 4-7.5 4-7.5-4zM2.5 10l7.5 4 7.5-4M2.5 13.5l7.5 4 7.5-4",
  points: "M3 3v14h14M7 12h1v1H7zM9 6h1v1H9zM13 10h1v1h-1zM15 4h1v1h-1z",
  backups: "M2.5 3.5h15v4h-15zM4 7.5v9h12v-9M8 11h4",
  health: "M2 10h3.5L8 4l4 12 2.5-6H18",
  console: "M2.5 3.5h15v13h-15zM6 7.5L8.5 10 6 12.5M11 13h3",
  tokens: "M9.5 13.5a3.5 3.5 0 1 1-7 0 3.5 3.5 0 0 1 7 0zM8.5 11l8-8M14 5.5L16.5 8M11.5 8l2 2",
  theme: "M17 11.5A7.2 7.2 0 1 1 8.5 3a6.2 6.2 0 0 0 8.5 8.5z",
  exit: "M8 3H3.5v14H8M8 10h9M13.5 6.5L17 10l-3.5 3.5",
};

/** @param {keyof PATHS} name */
export const icon = (name) =>
  h(
    "svg",
    { class: "icon", viewBox: "0 0 20 20", "aria-hidden": true },
    h("path", { d: PATHS[name] }),
  );
