import { Code } from "../ui/code.js";
import { ask } from "../ui/dialog.js";
import { div, h, p, span, useState, valueOf } from "../ui/dom.js";
import { form, picker, submitButton } from "../ui/fields.js";
import { timeline } from "../ui/profile.js";
import { loaded, useGet } from "../ui/resource.js";
import { badge, button, captioned, card, pageHeader } from "../ui/widgets.js";
import { BodyEditor } from "./editor.js";
import {
  endpointsOf,
  fillTemplate,
  findEndpoint,
  isDestructive,
  METHODS,
  suggestEndpoints,
} from "./endpoints.js";
import { execute } from "./response.js";
/** @import { Resource } from "../ui/resource.js" */
/** @import { Endpoint } from "./endpoints.js" */
/** @import { Outcome } from "./response.js" */

const EMPTY_BODY = "{\n  \n}";

/** The request outlives the view, so that a look at another view does not lose it. */
let lastDraft = { method: "GET", target: "/collections", body: EMPTY_BODY };

/** @param {ViewProps} props */
export function ConsoleView({ overview, params }) {
  /** @type {Resource<Api.OpenApi>} */
  const api = useGet("/openapi.json");
  const [{ method, target, body }, setDraft] = useState(lastDraft);
  const [outcome, setOutcome] = useState(/** @type {Outcome | null} */ (null));
  /** @param {Partial<typeof lastDraft>} changes */
  const edit = (changes) => setDraft((lastDraft = { ...lastDraft, ...changes }));
  const endpoints = api.data ? endpointsOf(api.data) : [];
  const endpoint = findEndpoint(endpoints, method, target);
  const hasBody = endpoint ? !!endpoint.body : method.startsWith("P");

  const run = async () => {
    /** @type {typeof outcome} */
    const pending = { tone: "busy", status: "Waiting…", text: "" };
    setOutcome(pending);
    const result = await execute(method, target, hasBody ? body : "");
    setOutcome((shown) => (shown === pending ? result : shown));
  };
  const submit = () =>
    isDestructive(method, target, body)
      ? ask({
          title: endpoint?.summary ?? "Send this request",
          text: `${method} ${target} may permanently delete or replace data.`,
          verb: "Send",
          destructive: true,
          run,
        })
      : run();
  /** @param {Endpoint} chosen */
  const choose = (chosen) => {
    edit({
      method: chosen.method,
      target: fillTemplate(
        chosen.template,
        target,
        params.get("collection") ?? overview.collections[0]?.name,
      ),
    });
    document.getElementById("target")?.focus();
  };

  const requestLine = div(
    "row",
    picker("Method", METHODS, method, (next) => edit({ method: next })),
    h("input", {
      id: "target",
      name: "target",
      class: "grow",
      "aria-label": "Path",
      placeholder: "A path, or words to look for",
      required: true,
      autocomplete: "off",
      spellcheck: false,
      value: target,
      onInput: (event) => edit({ target: valueOf(event) }),
    }),
    submitButton("Send"),
  );
  return [
    pageHeader("Console", "Send any REST request to this peer"),
    div(
      "with-panel",
      div(
        "stack",
        card(
          "Request",
          span("small muted", endpoint?.summary),
          form(
            "stack tight",
            submit,
            requestLine,
            hasBody &&
              h(BodyEditor, {
                api: api.data,
                schema: endpoint?.body,
                text: body,
                setText: (text) => edit({ body: text }),
              }),
          ),
        ),
        outcome?.profile && card("Profile", null, timeline(outcome.profile)),
        card(
          "Response",
          outcome && badge(outcome.tone, outcome.status),
          outcome ? h(Code, { text: outcome.text }) : p("muted", "Nothing has been sent yet."),
        ),
      ),
      card(
        "Endpoints",
        null,
        loaded(api, "the API description", () =>
          endpointList(suggestEndpoints(endpoints, target), choose),
        ),
      ),
    ),
  ];
}

/**
 * @param {Endpoint[]} endpoints
 * @param {(endpoint: Endpoint) => void} choose
 */
function endpointList(endpoints, choose) {
  if (endpoints.length === 0) return p("muted", "None matches. Clear the path to see all.");
  return div(
    "endpoints",
    endpoints.map((each) =>
      button(
        [
          h("code", null, each.method),
          captioned(each.summary, each.template.replaceAll("_name}", "}")),
        ],
        () => choose(each),
        "quiet",
      ),
    ),
  );
}
