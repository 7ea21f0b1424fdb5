import { can } from "../api/access.js";
import { download, fetchFile, path, request } from "../api/client.js";
import { ask, attempt, toast } from "../ui/dialog.js";
import { useState } from "../ui/dom.js";
import { input, picker } from "../ui/fields.js";
import { button, card } from "../ui/widgets.js";
import { deleteArchiveButton, useArchives } from "./archives.js";
/** @import { Choice } from "../ui/fields.js" */

/** The choice that asks for a name. No name can contain it. */
const OTHER = "/";

/**
 * Lists the snapshots of a collection, which may have been deleted, or those of the whole node.
 * @param {{overview: Api.Overview, collections: string[], former: string[], initial: string | null}} props
 */
export function Snapshots({ overview, collections, former, initial }) {
  const [collection, setCollection] = useState(
    (initial && can.inspect(initial) ? initial : collections[0]) ?? "",
  );
  const target = collection ? path`/collections/${collection}/snapshots` : "/snapshots";
  const list = useArchives(target, "snapshot");
  const writable = can.changeCollection(collection);
  const absent = [...new Set([...former, collection])].filter(
    (name) => name && !collections.includes(name),
  );
  /** @type {Choice[]} */
  const choices = [...collections];
  for (const name of absent) choices.push([name, `${name} (deleted)`]);
  if (can.readAll()) choices.push([OTHER, "Another deleted collection…"], ["", "The whole node"]);
  /** @param {string} choice */
  const choose = (choice) =>
    choice === OTHER
      ? ask({
          title: "Snapshots of a deleted collection",
          fields: input("Collection", "collection"),
          verb: "Show",
          run: async (value) => setCollection(value("collection")),
        })
      : setCollection(choice);
  const coverage = overview.distributed
    ? "A snapshot holds only the shards of this peer. A backup holds those of all peers."
    : "A snapshot is one file with the points, settings and indexes.";
  const create = () =>
    ask({
      title: `New snapshot of ${collection || "the whole node"}`,
      text: coverage,
      verb: "Create",
      run: () => request("POST", target),
      done: "The snapshot is complete.",
    });
  /** @param {string} name */
  const save = (name) => {
    toast("busy", `Downloading ${name}…`);
    return attempt(() => download(target + path`/${name}`, name));
  };
  /** @param {Api.Snapshot} snapshot */
  const actions = ({ name }) => [
    button("Download", () => save(name), "quiet"),
    can.manage() &&
      collection &&
      button(
        "Restore",
        () => restore(collection, name, () => fetchFile(target + path`/${name}`)),
        "quiet",
      ),
    writable && deleteArchiveButton(target, "snapshot", name),
  ];
  return card(
    "Snapshots",
    [
      picker("Of", choices, collection, choose),
      can.manage() && button("Upload", upload),
      writable && !absent.includes(collection) && button("New snapshot", create),
    ],
    list(coverage, [["", actions, "actions"]]),
  );
}

/** @param {string} initial */
const targetField = (initial) =>
  input(
    "Restore as collection",
    "collection",
    { defaultValue: initial },
    "It is created if it does not exist.",
  );

function upload() {
  ask({
    title: "Upload a snapshot",
    fields: [input("Snapshot file", "snapshot", { type: "file" }), targetField("")],
    verb: "Continue",
    run: (value, data) => {
      const file = /** @type {File} */ (data.get("snapshot"));
      return confirmRestore(value("collection"), file.name, async () => file);
    },
  });
}

/**
 * @param {string} collection
 * @param {string} name
 * @param {() => Promise<Blob>} read
 */
function restore(collection, name, read) {
  ask({
    title: `Restore ${name}`,
    fields: targetField(collection),
    verb: "Continue",
    run: (value) => confirmRestore(value("collection"), name, read),
  });
}

/**
 * Restores by upload, because the API does not reveal where a stored snapshot is.
 * @param {string} collection
 * @param {string} name
 * @param {() => Promise<Blob>} read
 */
async function confirmRestore(collection, name, read) {
  /** @type {{exists: boolean}} */
  const { exists } = await request("GET", path`/collections/${collection}/exists`);
  const effect = exists
    ? `The shards in “${name}” replace those of “${collection}”, whose current points are lost.`
    : `This creates “${collection}” from “${name}”.`;
  ask({
    title: "Restore snapshot",
    text: `${effect} Keep this tab open until it is done.`,
    verb: "Restore",
    destructive: exists,
    run: async () => {
      const body = new FormData();
      body.set("snapshot", await read(), name);
      await request(
        "POST",
        path`/collections/${collection}/snapshots/upload?priority=snapshot`,
        body,
      );
    },
    done: "The snapshot was restored.",
  });
}
