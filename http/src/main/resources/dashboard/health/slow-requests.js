import { pretty } from "../api/json.js";
import { collectionLink } from "../collections/list.js";
import { Code } from "../ui/code.js";
import { showDetails } from "../ui/dialog.js";
import { h, p, span } from "../ui/dom.js";
import { count, rounded } from "../ui/format.js";
import { timeline } from "../ui/profile.js";
import { loaded, useGet } from "../ui/resource.js";
import { table, usePages } from "../ui/table.js";
import { age, button, card } from "../ui/widgets.js";
/** @import { Resource } from "../ui/resource.js" */

export function SlowRequests() {
  /** @type {Resource<{requests: Api.SlowRequest[]}>} */
  const resource = useGet("/profiler/slow_requests?limit=50", 10_000);
  const [rows, pages] = usePages(resource.data?.requests ?? [], 8);
  /** @param {Api.SlowRequest} row */
  const inspect = (row) =>
    showDetails(`${row.request_name} in ${row.collection_name}`, [
      timeline(row.explain),
      h(Code, { text: pretty(row.request_body) }),
    ]);
  return card(
    "Slow requests",
    span("small muted", "This peer, last 24 hours"),
    loaded(resource, "slow requests", () =>
      rows.length === 0
        ? p("muted", "No request has been slow.")
        : table(rows, (row) => row.datetime + row.duration, [
            ["Collection", (row) => collectionLink(row.collection_name)],
            ["Request", (row) => row.request_name],
            ["Duration", (row) => rounded(1000 * row.duration, " ms"), "number"],
            ["Count", (row) => count(row.approx_count), "number"],
            ["When", (row) => age(row.datetime), "number"],
            ["", (row) => button("Details", () => inspect(row), "quiet"), "actions"],
          ]),
    ),
    pages,
  );
}
