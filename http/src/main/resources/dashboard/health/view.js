import { can } from "../api/access.js";
import { h } from "../ui/dom.js";
import { pageHeader } from "../ui/widgets.js";
import { Issues } from "./issues.js";
import { SlowRequests } from "./slow-requests.js";
import { Traffic } from "./traffic.js";

/** @param {ViewProps} props */
export function HealthView(props) {
  return [
    pageHeader("Health", "Traffic, and what needs attention"),
    can.readAll() && h(Traffic, props),
    h(Issues, props),
    can.manage() && h(SlowRequests, null),
  ];
}
