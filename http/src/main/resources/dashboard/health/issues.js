import { can } from "../api/access.js";
import { request } from "../api/client.js";
import { pretty } from "../api/json.js";
import { withPeerNames } from "../cluster/model.js";
import { Code } from "../ui/code.js";
import { ask } from "../ui/dialog.js";
import { div, h, li, p, ul } from "../ui/dom.js";
import { usePages } from "../ui/table.js";
import { button, captioned, card } from "../ui/widgets.js";
import { useAssessment } from "./assessment.js";
/** @import { Problem } from "./problems.js" */

/**
 * Lists the cluster's problems and the issues that this peer reports, each with a remedy.
 * @param {ViewProps} props
 */
export function Issues(props) {
  const { issues, problems: found, isComplete } = useAssessment(props);
  const reported = issues
    .filter(({ cause }) => !cause)
    .map((issue) => asProblem(props.overview, issue));
  const [problems, pages] = usePages([...found, ...reported], 10);
  const items = problems.map(({ tone, title, advice, action }) =>
    li("split", div(`dot ${tone}`, captioned(title, advice)), action),
  );
  return card(
    "Issues",
    null,
    items.length > 0
      ? ul("list", items)
      : isComplete
        ? p("dot good", "Nothing needs attention.")
        : p("muted", "Not known yet."),
    pages,
  );
}

/**
 * @param {Api.Overview} overview
 * @param {Api.Issue} issue
 * @returns {Problem}
 */
function asProblem(
  overview,
  { description, solution: { immediate, refactor = "" }, related_collection = "" },
) {
  const title = withPeerNames(overview, description);
  if (!immediate) return { tone: "warn", title, advice: refactor };
  const { method, uri, body } = immediate.action;
  const fix = () =>
    ask({
      title: immediate.message,
      text: `${method} ${uri}`,
      fields: h(Code, { text: pretty(body ?? {}) }),
      verb: "Apply",
      run: () => request(method, uri, body),
      done: "The fix was applied.",
    });
  return {
    tone: "warn",
    title,
    advice: immediate.message,
    action: can.changeCollection(related_collection) && button("Fix", fix),
  };
}
