// Draws the profile of a request as a timeline, with one row per step.
import { div, h, span } from "./dom.js";
import { count, rounded, words } from "./format.js";
import { notice } from "./widgets.js";

/** Details that the title of a row shows. */
const IN_TITLE = ["shard", "segment", "method", "read", "to_peer"];

/** @typedef {{step: Api.ProfileStep, depth: number}} Row */

/**
 * @param {Api.ProfileStep} step
 * @param {number} depth
 * @returns {Row[]}
 */
const rows = (step, depth) => [
  { step, depth },
  ...step.steps.flatMap((inner) => rows(inner, depth + 1)),
];

/** @param {Api.ProfileStep} step */
function title({ name, peer, details }) {
  const own = IN_TITLE.filter((key) => key in details).map((key) => words(String(details[key])));
  const place = name === "replica" || name === "peer" ? [String(peer)] : [];
  return [name.includes("/") ? "request" : words(name), ...own, ...place].join(" · ");
}

/** @param {[string, string | number | boolean]} detail */
function fact([key, value]) {
  if (typeof value === "boolean") return value ? words(key) : `${words(key)}: no`;
  if (typeof value === "string") return `${words(key)}: ${value}`;
  return key.endsWith("_ms")
    ? `${words(key.slice(0, -3))} ${rounded(value, " ms")}`
    : `${words(key)} ${count(value)}`;
}

/**
 * @param {Row} row
 * @param {number} totalMs
 */
function line({ step, depth }, totalMs) {
  /** @param {number} ms */
  const percent = (ms, whole = totalMs) => `${Math.min(100, (100 * ms) / (whole || 1))}%`;
  const facts = Object.entries(step.details).filter(([key]) => !IN_TITLE.includes(key));
  const queued = Number(step.details.queue_ms ?? 0);
  return h(
    "li",
    null,
    h(
      "div",
      { style: { paddingLeft: `${Math.min(depth, 12) * 12}px` } },
      div("", title(step)),
      div("small muted", facts.map(fact).join(", ")),
    ),
    div(
      "track",
      h(
        "div",
        {
          class: `span ${"error" in step.details ? "bad" : "busy"}`,
          style: { marginLeft: percent(step.start_ms), width: percent(step.duration_ms) },
        },
        h("div", { class: "queued", style: { width: percent(queued, step.duration_ms) } }),
      ),
    ),
    span("number", rounded(step.duration_ms, " ms")),
  );
}

/** @param {Api.Profile} profile */
export const timeline = ({ advice, root, truncated }) =>
  div(
    "stack profile",
    advice.map(({ message }) => notice("warn", message)),
    h(
      "ol",
      { "aria-label": "Steps", tabIndex: 0 },
      rows(root, 0).map((row) => line(row, root.duration_ms)),
    ),
    span(
      "small muted",
      "Orange is time in a queue.",
      truncated && " Some steps are left out, because there were too many.",
    ),
  );
