import { duration } from "../ui/format.js";
import { caveats, useGlobalList } from "../ui/resource.js";
import { table, usePages } from "../ui/table.js";
import { badge, card } from "../ui/widgets.js";
/** @import { Problem } from "../health/problems.js" */
/** @import { Resource } from "../ui/resource.js" */

/** @returns {Resource<Api.ArchiveStatus[]>} */
export const useArchives = () => useGlobalList("/archives/status", 5000);

/**
 * @param {Api.ArchiveStatus[]} archives
 * @returns {Problem[]}
 */
export const archiveProblems = (archives = []) =>
  archives
    .filter((each) => each.overdue || each.damage)
    .map(({ collection, overdue, error }) => ({
      tone: "warn",
      title: `The archive of ${collection} is ${overdue ? "overdue" : "damaged"}`,
      advice: error ?? "Check the backup store, and that every shard has an active replica.",
    }));

/** @param {Api.ArchiveStatus} archive */
function state({ overdue, damage }) {
  if (overdue) return badge("warn", "overdue");
  return damage ? badge("warn", "damaged") : badge("good", "current");
}

/** Shows how old the newest restorable moment of each archived collection is. */
export function ArchivedChanges() {
  const resource = useArchives();
  const [rows, pages] = usePages(resource.data ?? [], 10);
  return (
    (rows.length > 0 || !!resource.error) &&
    card(
      "Archived changes",
      pages,
      caveats(resource, "archives"),
      table(rows, (each) => each.collection, [
        ["Collection", (each) => each.collection],
        ["State", state],
        ["Age", (each) => (each.age_sec === undefined ? "–" : duration(each.age_sec)), "number"],
        ["Error", (each) => each.error ?? "–", "wide"],
      ]),
    )
  );
}
