import { li, p, span, ul } from "../ui/dom.js";
import { loaded, useGet } from "../ui/resource.js";
import { usePages } from "../ui/table.js";
import { age, card } from "../ui/widgets.js";
import { withPeerNames } from "./model.js";
/** @import { Resource } from "../ui/resource.js" */

/** @param {{overview: Api.Overview}} props */
export function Events({ overview }) {
  /** @type {Resource<{events: Api.Event[]}>} */
  const resource = useGet("/cluster/events?limit=200", 3000);
  const [events, pages] = usePages(resource.data?.events ?? [], 8);
  /** @param {Api.Event} event */
  const item = ({ severity, message, time }) =>
    li(
      "split",
      span(`dot ${severity === "warning" ? "warn" : "plain"}`, withPeerNames(overview, message)),
      span("small muted", age(time)),
    );
  return card(
    "Recent events",
    null,
    loaded(resource, "events", () =>
      events.length
        ? ul("list", events.map(item))
        : p("muted", "Nothing has happened since this peer started."),
    ),
    pages,
  );
}
