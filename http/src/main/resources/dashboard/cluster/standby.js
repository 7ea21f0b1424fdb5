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
  const behind = standby?.collections.filter((each) => toneOf(each) === "warn") ?? [];
  if (behind.length === 0) return [];
  const listed = names(
    behind.map((each) => each.name),
    5,
  );
  return [
    {
      tone: "warn",
      title: `The standby does not keep up with ${listed}`,
      advice: "The Cluster view shows each collection's state, and sampo status what to do.",
    },
  ];
}

/**
 * Shows how far each collection of a standby is behind its source.
 * @param {{standby: Api.Standby}} props
 */
export function Standby({ standby }) {
  const [rows, pages] = usePages(standby.collections, 10);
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
  );
}
