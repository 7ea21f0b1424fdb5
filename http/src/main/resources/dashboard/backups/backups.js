import { can } from "../api/access.js";
import { path, request } from "../api/client.js";
import { ask, toast } from "../ui/dialog.js";
import { input, requiredSelect, select } from "../ui/fields.js";
import { bytes, names, plural } from "../ui/format.js";
import { button, card } from "../ui/widgets.js";
import { deleteArchiveButton, useArchives } from "./archives.js";
/** @import { Choice } from "../ui/fields.js" */

/** Stands for all collections. No name can contain it. */
const ALL = "/";

/** @param {string} collection */
const scopeBody = (collection) => (collection === ALL ? {} : { collections: [collection] });

/** @param {{collections: string[]}} props */
export function Backups({ collections }) {
  /** @type {ReturnType<typeof useArchives<Api.Backup>>} */
  const list = useArchives("/backups", "backup");
  const create = () =>
    ask({
      title: "New backup",
      text: "Reads and writes continue. Files that earlier backups have are not stored again.",
      fields: select("Collections", "collection", [
        [ALL, "All, with their aliases"],
        ...collections,
      ]),
      verb: "Back up",
      run: (value) => request("POST", "/backups", scopeBody(value("collection"))),
      done: "The backup is complete.",
    });
  return card(
    "Backups",
    can.manage() && collections.length > 0 && button("New backup", create, "primary"),
    list("Make one now, or create a schedule.", [
      ["New data", (backup) => bytes(backup.added), "number"],
      ["Schedule", (backup) => backup.schedule ?? "–"],
      ["Collections", (backup) => names(backup.collections, 3), "wide"],
      [
        "",
        (backup) =>
          can.manage() && [
            button("Verify", () => verify(backup), "quiet"),
            button("Restore", () => restore(backup, collections), "quiet"),
            deleteArchiveButton("/backups", "backup", backup.name),
          ],
        "actions",
      ],
    ]),
  );
}

/** @param {Api.Backup} backup */
function verify({ name, size }) {
  ask({
    title: "Verify backup",
    text: `This reads all ${bytes(size)} of “${name}” to check that it can be restored. No collection changes.`,
    verb: "Verify",
    run: async () => {
      /** @type {Api.Verification} */
      const { shards, files } = await request("POST", path`/backups/${name}/verify`);
      toast(
        "good",
        `The backup can be restored: ${plural(shards, "shard")} in ${plural(files, "file")}.`,
      );
    },
  });
}

/**
 * Preselects a collection only if it is the backup's only one, or if restoring it replaces nothing.
 * @param {Api.Backup} backup
 * @param {string[]} existing
 */
function restore({ name, collections }, existing) {
  const missing = collections.filter((each) => !existing.includes(each));
  /** @type {Choice[]} */
  const choices = [
    ...missing.map((each) => /** @type {Choice} */ ([each, `${each} (missing)`])),
    ...collections.filter((each) => existing.includes(each)),
    [ALL, "All, with their aliases"],
  ];
  const field = missing.length > 0 || collections.length === 1 ? select : requiredSelect;
  ask({
    title: "Restore backup",
    text: `“${name}” holds ${names(collections, 20)}. Restoring replaces all points of the selected collections, so later changes are lost.`,
    fields: [
      field("Collections", "collection", choices),
      input(
        "Restore as",
        "as",
        { required: false },
        "With a new name, one collection is copied and nothing is replaced.",
      ),
    ],
    verb: "Restore",
    destructive: true,
    run: (value) =>
      request("POST", path`/backups/${name}/restore`, {
        ...scopeBody(value("collection")),
        as: value("as") || undefined,
      }),
    done: "The backup was restored.",
  });
}
