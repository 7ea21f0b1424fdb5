import { can } from "../api/access.js";
import { path, request } from "../api/client.js";
import { ask } from "../ui/dialog.js";
import { count, names } from "../ui/format.js";
import { caveats, useGlobalList } from "../ui/resource.js";
import { table } from "../ui/table.js";
import { badge, button, card } from "../ui/widgets.js";
/** @import { Problem } from "../health/problems.js" */
/** @import { Resource } from "../ui/resource.js" */

/** @returns {Resource<Api.Restore[]>} */
export const useRestores = () => useGlobalList("/restores", 2000);

/** @param {Api.Restore} restore */
const hasEnded = ({ stage }) => ["finished", "failed", "aborted"].includes(stage);

/** @param {Api.Restore} restore */
const sourceOf = ({ source, name }) =>
  `${source === "collection" ? "fork of" : source} ${name ?? ""}`.trim();

/** @param {number[]} ids */
const shardNames = (ids) => `shard${ids.length === 1 ? "" : "s"} ${names(ids.map(String), 10)}`;

/**
 * Reports the collections that were restored from snapshots that lack some of their shards.
 * @param {Api.Restore[]} restores
 * @returns {Problem[]}
 */
export const restoreProblems = (restores = []) =>
  restores.flatMap(({ collection, missing_shards }) =>
    missing_shards
      ? {
          tone: "bad",
          title: `${collection} lacks ${shardNames(missing_shards)}`,
          advice:
            "Requests that need them fail. Under Backups, restore the other peers' snapshots.",
        }
      : [],
  );

/** Lists the running restores and forks, and those that have left a collection incomplete. */
export function Restores() {
  const resource = useRestores();
  const { data = [], error } = resource;
  return (
    (data.length > 0 || !!error) &&
    card(
      "Restores and forks",
      null,
      caveats(resource, "restores"),
      table(data, (each) => each.collection, [
        ["Collection", (each) => each.collection],
        ["Source", sourceOf],
        [
          "Stage",
          (each) =>
            badge(
              hasEnded(each) ? "bad" : "busy",
              each.stage === "finished" ? "partial" : each.stage,
            ),
        ],
        ["Shards", (each) => `${count(each.shards_done)} / ${count(each.shards_total)}`, "number"],
        [
          "Error",
          (each) =>
            each.error ?? (each.missing_shards ? `Lacks ${shardNames(each.missing_shards)}` : "–"),
          "wide",
        ],
        ["", (each) => can.manage() && action(each), "actions"],
      ]),
    )
  );
}

/** @param {Api.Restore} restore */
function action(restore) {
  const { collection, stage, missing_shards } = restore;
  if (stage === "finished" && missing_shards)
    return button("Give up", () => giveUp(collection, missing_shards), "quiet danger");
  return !hasEnded(restore) && button("Abort", () => abort(restore), "quiet");
}

/**
 * @param {string} collection
 * @param {number[]} missing
 */
function giveUp(collection, missing) {
  ask({
    title: "Give up the missing shards",
    text: `“${collection}” then serves all requests, without the points of ${shardNames(missing)}.`,
    verb: "Give up",
    destructive: true,
    run: () => request("DELETE", path`/collections/${collection}/restore`),
  });
}

/** @param {Api.Restore} restore */
function abort({ collection, creates_collection }) {
  ask({
    title: "Abort restore",
    text: creates_collection
      ? `This deletes “${collection}”, which is still being filled.`
      : `The shards of “${collection}” that were already restored stay restored.`,
    verb: "Abort",
    destructive: true,
    run: () => request("DELETE", path`/collections/${collection}/restore`),
    done: "The restore was aborted.",
  });
}
