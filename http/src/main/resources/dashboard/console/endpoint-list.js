import { div, h, p, useState, valueOf } from "../ui/dom.js";
import { button, captioned } from "../ui/widgets.js";
import { currentDraft, replaceRange } from "./editor.js";
import { endpointsOf, suggestEndpoints } from "./endpoints.js";
/** @import { Endpoint } from "./endpoints.js" */

/**
 * Adds a request to the end of the script, with the cursor in its body.
 * @param {Endpoint} endpoint
 */
function append({ method, template, summary, body }) {
  const { script } = currentDraft();
  const end = script.trimEnd().length;
  const text = `${end ? "\n\n" : ""}// ${summary}\n${method} ${template}\n${body ? "{\n  \n}" : ""}`;
  replaceRange(end, script.length, text);
  const cursor = end + text.lastIndexOf("\n");
  replaceRange(cursor, cursor, "");
}

/**
 * A searchable list of all endpoints.
 * @param {{api: Api.OpenApi}} props
 */
export function EndpointList({ api }) {
  const [query, setQuery] = useState("");
  const matches = suggestEndpoints(endpointsOf(api), query).map((each) =>
    button(
      [
        h("code", null, each.method),
        captioned(each.summary, each.template.replaceAll("_name}", "}")),
      ],
      () => append(each),
      "quiet",
    ),
  );
  return h(
    "details",
    null,
    h("summary", null, "Endpoints"),
    div(
      "stack tight",
      h("input", {
        type: "search",
        name: "endpoint",
        "aria-label": "Find an endpoint",
        placeholder: "A path, or words to look for",
        value: query,
        onInput: (event) => setQuery(valueOf(event)),
      }),
      matches.length > 0 ? div("endpoints", matches) : p("muted", "No endpoint matches."),
    ),
  );
}
