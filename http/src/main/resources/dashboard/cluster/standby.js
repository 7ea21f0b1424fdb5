import { can } from "../api/access.js";
import { request } from "../api/client.js";
import { count, duration, names } from "../ui/format.js";
import { useResource } from "../ui/resource.js";
import { table, usePages } from "../ui/table.js";
import { badge, card, notice } from "../ui/widgets.js";
/** @import { Problem } from "../health/problems.js" */
/** @import { Resource } from "../ui/resource.js" */

/** The threshold of the SampoStandbyLagging alert. */
const MAX_LAG_SEC = 60;

/** @returns {Resource<Api.Standby | undefined>} */
export const useStandby = () =>
  useResource(
    (signal) =>
      can.readAll() ? request("GET", "/standby", undefined, signal) : Promise.resolve(undefined),
    [],
    2000,
  );

/**
 * @param {Api.StandbyCollection} collection
 * @returns {Tone}
 */
function toneOf({ state, lag_sec, error }) {
  if (error || ["diverged", "stopped", "conflict"].includes(state)) return "warn";
  if (state !== "following") return "busy";
  return (lag_sec ?? 0) > MAX_LAG_SEC ? "warn" : "good";
}

/**
 * @param {Api.Standby | undefined} standby
 * @returns {Problem[]}
 */
export function standbyProblems(standby) {
  if (standby?.error)
    return [{ tone: "warn", title: `${standby.remote} cannot be followed`, advice: standby.error }];
  /** @type {Problem[]} */
  const problems = [];
  const behind = standby?.collections.filter((each) => toneOf(each) === "warn") ?? [];
  if (behind.length > 0)
    problems.push({
      tone: "warn",
      title: `The standby does not keep up with ${listed(behind)}`,
      advice: "The Cluster view shows each collection's state, and sampo status what to do.",
    });
  const differing = standby?.differences?.filter((each) => each.remedy) ?? [];
  if (differing.length > 0)
    problems.push({
      tone: "warn",
      title: `The standby differs from ${standby?.remote} in ${listed(differing)}`,
      advice: "The Cluster view shows each difference, and what to do.",
    });
  return problems;
}

/** @param {{name: string}[]} items */
const listed = (items) => names([...new Set(items.map((each) => each.name))], 5);

/**
 * Shows how far each collection of a standby is behind its source, and how the sites differ.
 * @param {{standby: Api.Standby}} props
 */
export function Standby({ standby }) {
  const [rows, pages] = usePages(standby.collections, 10);
  const [differences, differencePages] = usePages(standby.differences ?? [], 10);
  return card(
    `${standby.switching ? "Switching roles with" : "Standby of"} ${standby.remote}`,
    pages,
    standby.error && notice("warn", standby.error),
    table(rows, (each) => each.name, [
      ["Collection", (each) => each.name],
      ["State", (each) => badge(toneOf(each), each.state)],
      ["Lag", (each) => (each.lag_sec === undefined ? "–" : duration(each.lag_sec)), "number"],
      ["Copied points", (each) => count(each.copied_points), "number"],
      ["Error", (each) => each.error ?? "–", "wide"],
    ]),
    differences.length > 0 &&
      table(differences, (each) => `${each.kind} ${each.name}`, [
        ["Difference", (each) => each.description, "wide"],
        ["What to do", (each) => each.remedy ?? "–", "wide"],
      ]),
    differencePages,
  );
}
