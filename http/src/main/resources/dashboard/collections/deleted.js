import { can } from "../api/access.js";
import { path, request } from "../api/client.js";
import { ask } from "../ui/dialog.js";
import { input } from "../ui/fields.js";
import { duration, instant } from "../ui/format.js";
import { caveats, useGlobalList } from "../ui/resource.js";
import { table, usePages } from "../ui/table.js";
import { age, button, card } from "../ui/widgets.js";
/** @import { Resource } from "../ui/resource.js" */

/** @returns {Resource<Api.Deleted[]>} */
export const useDeleted = () => useGlobalList("/deleted", 5000);

/** @param {Api.Deleted} deleted */
const describe = ({ collection, shard_key }) =>
  `${shard_key == null ? "" : `shard key ${JSON.stringify(shard_key)} of `}“${collection}”`;

/** @param {Api.Deleted} deleted */
const timeLeft = ({ expires_at }) => duration((instant(expires_at).getTime() - Date.now()) / 1000);

/**
 * Lists the deleted collections and shard keys that can still be restored.
 * @param {{resource: Resource<Api.Deleted[]>}} props
 */
export function Deleted({ resource }) {
  const [rows, pages] = usePages(resource.data ?? [], 5);
  return (
    (rows.length > 0 || !!resource.error) &&
    card(
      "Recently deleted",
      pages,
      caveats(resource, "deletions"),
      table(rows, (row) => String(row.id), [
        ["Collection", (row) => row.collection],
        ["Shard key", (row) => JSON.stringify(row.shard_key) ?? "–"],
        ["Deleted", (row) => age(row.deleted_at)],
        ["Kept for up to", timeLeft],
        [
          "",
          (row) =>
            can.manage() && [
              button("Restore", () => restore(row), "quiet"),
              button("Purge", () => purge(row), "quiet danger"),
            ],
          "actions",
        ],
      ]),
    )
  );
}

/** @param {Api.Deleted} deleted */
function restore(deleted) {
  ask({
    title: "Undo deletion",
    text: `This brings back ${describe(deleted)} with its points. It replaces nothing.`,
    fields: input(
      "Restore as",
      "as",
      { required: false, placeholder: deleted.collection },
      "A new name makes a copy instead.",
    ),
    verb: "Restore",
    run: (value) =>
      request(
        "POST",
        path`/deleted/${deleted.id}/restore` + (value("as") && path`?as=${value("as")}`),
      ),
    done: "The points are back.",
  });
}

/** @param {Api.Deleted} deleted */
function purge(deleted) {
  ask({
    title: "Purge",
    text: `This frees the files of the deleted ${describe(deleted)}. Its deletion can then no longer be undone.`,
    verb: "Purge",
    destructive: true,
    run: () => request("DELETE", path`/deleted/${deleted.id}`),
    done: "The deletion is final.",
  });
}
