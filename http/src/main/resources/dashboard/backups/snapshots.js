import { can } from "../api/access.js";
import { download, fetchFile, path, request } from "../api/client.js";
import { ask, attempt, toast } from "../ui/dialog.js";
import { useState } from "../ui/dom.js";
import { input, picker } from "../ui/fields.js";
import { button, card } from "../ui/widgets.js";
import { deleteArchiveButton, useArchives } from "./archives.js";

/**
 * Lists the snapshots of a collection, or those of the whole node.
 * @param {{overview: Api.Overview, collections: string[], initial: string | null}} props
 */
export function Snapshots({ overview, collections, initial }) {
  const [collection, setCollection] = useState(
    collections.find((each) => each === initial) ?? collections[0] ?? "",
  );
  const target = collection ? path`/collections/${collection}/snapshots` : "/snapshots";
  const list = useArchives(target, "snapshot");
  const writable = can.changeCollection(collection);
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
        () => confirmRestore(collection, name, () => fetchFile(target + path`/${name}`)),
        "quiet",
      ),
    writable && deleteArchiveButton(target, "snapshot", name),
  ];
  return card(
    "Snapshots",
    [
      picker(
        "Of",
        can.readAll() ? [...collections, ["", "The whole node"]] : collections,
        collection,
        setCollection,
      ),
      can.manage() && button("Upload", upload),
      writable && button("New snapshot", create),
    ],
    list(coverage, [["", actions, "actions"]]),
  );
}

function upload() {
  ask({
    title: "Upload a snapshot",
    fields: [
      input("Snapshot file", "snapshot", { type: "file" }),
      input("Restore as collection", "collection", {}, "It is created if it does not exist."),
    ],
    verb: "Continue",
    run: async (value, data) => {
      const file = /** @type {File} */ (data.get("snapshot"));
      confirmRestore(value("collection"), file.name, async () => file);
    },
  });
}

/**
 * Restores by upload, because the API does not reveal where a stored snapshot is.
 * @param {string} collection
 * @param {string} name
 * @param {() => Promise<Blob>} read
 */
function confirmRestore(collection, name, read) {
  ask({
    title: "Restore snapshot",
    text: `The shards in “${name}” replace those of “${collection}”, whose current points are lost. Keep this tab open until it is done.`,
    verb: "Restore",
    destructive: true,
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
