import { can } from "../api/access.js";
import { path, request } from "../api/client.js";
import { ask } from "../ui/dialog.js";
import { count } from "../ui/format.js";
import { caveats, useGet } from "../ui/resource.js";
import { table } from "../ui/table.js";
import { badge, button, card } from "../ui/widgets.js";
/** @import { Resource } from "../ui/resource.js" */

/** @param {Api.Restore} restore */
const hasEnded = ({ stage }) => stage === "failed" || stage === "aborted";

/** @param {Api.Restore} restore */
const sourceOf = ({ source, name }) =>
  `${source === "collection" ? "fork of" : source} ${name ?? ""}`.trim();

/** Lists the running restores and forks, and those that have left a collection incomplete. */
export function Restores() {
  /** @type {Resource<Api.Restore[]>} */
  const resource = useGet("/restores", 2000);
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
        ["Stage", (each) => badge(hasEnded(each) ? "bad" : "busy", each.stage)],
        ["Shards", (each) => `${count(each.shards_done)} / ${count(each.shards_total)}`, "number"],
        ["Error", (each) => each.error ?? "–", "wide"],
        [
          "",
          (each) => can.manage() && !hasEnded(each) && button("Abort", () => abort(each), "quiet"),
          "actions",
        ],
      ]),
    )
  );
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
