// What the lists of backups and snapshots have in common.
import { ApiError, path, request } from "../api/client.js";
import { ask } from "../ui/dialog.js";
import { bytes } from "../ui/format.js";
import { loaded, useResource } from "../ui/resource.js";
import { table, usePages } from "../ui/table.js";
import { age, button, empty } from "../ui/widgets.js";
/** @import { Resource } from "../ui/resource.js" */
/** @import { Column } from "../ui/table.js" */

/**
 * A collection that neither exists nor has left snapshots gives 404.
 * @param {unknown} thrown
 */
function noneIfNotFound(thrown) {
  if (thrown instanceof ApiError && thrown.status === 404) return [];
  throw thrown;
}

/**
 * Returns a function that renders the archives at `target`, newest first.
 * @template {Api.Snapshot} T
 * @param {string} target
 * @param {"backup" | "snapshot"} kind
 * @returns {(hint: string, columns: Column<T>[]) => Child}
 */
export function useArchives(target, kind) {
  /** @type {Resource<T[]>} */
  const resource = useResource(
    (signal) =>
      /** @type {Promise<T[]>} */ (request("GET", target, undefined, signal)).catch(noneIfNotFound),
    [target],
    15_000,
  );
  const sorted = (resource.data ?? []).toSorted((a, b) =>
    (b.creation_time ?? "").localeCompare(a.creation_time ?? ""),
  );
  const [rows, pages] = usePages(sorted, 10);
  return (hint, columns) =>
    loaded(resource, `${kind}s`, () =>
      rows.length === 0
        ? resource.warnings?.length
          ? empty(`No ${kind} can be listed`, "There may be some, as the warning explains.")
          : empty(`No ${kind}s yet`, hint)
        : [
            table(rows, (row) => row.name, [
              ["Name", (row) => row.name],
              ["Created", (row) => age(row.creation_time)],
              ["Size", (row) => bytes(row.size), "number"],
              ...columns,
            ]),
            pages,
          ],
    );
}

/**
 * @param {string} target
 * @param {"backup" | "snapshot"} kind
 * @param {string} name
 */
export function deleteArchiveButton(target, kind, name) {
  const remove = () =>
    ask({
      title: `Delete ${kind}`,
      text: `This permanently deletes “${name}”.`,
      verb: `Delete ${kind}`,
      destructive: true,
      run: () => request("DELETE", target + path`/${name}`),
      done: `The ${kind} was deleted.`,
    });
  return button("Delete", remove, "quiet danger");
}
