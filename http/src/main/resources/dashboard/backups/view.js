import { can } from "../api/access.js";
import { Deleted, useDeleted } from "../collections/deleted.js";
import { div, h } from "../ui/dom.js";
import { empty, pageHeader } from "../ui/widgets.js";
import { Backups } from "./backups.js";
import { ArchivedChanges } from "./changes.js";
import { Restores } from "./restores.js";
import { Schedules } from "./schedules.js";
import { Snapshots } from "./snapshots.js";

/** @param {ViewProps} props */
export function BackupsView({ overview, params }) {
  const collections = overview.collections
    .map((each) => each.name)
    .filter(can.inspect)
    .sort();
  const deleted = useDeleted();
  const former = (deleted.data ?? []).map((each) => each.collection);
  return [
    pageHeader(
      "Backups",
      "Backups protect the whole cluster. Snapshots export one peer's data as a file.",
    ),
    can.readAll() && [
      h(Restores, null),
      h(Deleted, { resource: deleted }),
      h(Schedules, { collections }),
      h(ArchivedChanges, null),
      h(Backups, { collections }),
    ],
    can.readAll() || collections.length > 0
      ? h(Snapshots, { overview, collections, former, initial: params.get("collection") })
      : div("card", empty("No access", "Your token does not allow reading snapshots.")),
  ];
}
