import { li, p, ul } from "../ui/dom.js";
import { card, pageHeader } from "../ui/widgets.js";

/**
 * Stands in for every view of a removed peer, which no longer knows how the cluster is doing.
 * @param {string[]} remaining the URIs of the other peers
 */
export const removedPeer = (remaining) => [
  pageHeader(
    "This peer has left the cluster",
    "It serves no points. Stop it, or restart it with --bootstrap to rejoin.",
  ),
  card(
    "Remaining peers",
    null,
    p("", "Open the dashboard of another peer, on the port of its REST API."),
    remaining.length > 0 && [
      p("muted", "When this peer left, the others had these cluster addresses:"),
      ul(
        "list",
        remaining.map((uri) => li("", uri)),
      ),
    ],
  ),
];
