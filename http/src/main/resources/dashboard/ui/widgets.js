// Stateless building blocks of all views.
import { div, h, p, span } from "./dom.js";
import { duration, instant } from "./format.js";

/**
 * @param {Child} label
 * @param {() => unknown} onClick
 * @param {"" | "primary" | "danger" | "quiet" | "quiet danger"} kind
 */
export const button = (label, onClick, kind = "") =>
  h("button", { type: "button", class: `button ${kind}`, onClick: () => onClick() }, label);

/**
 * @param {Child} label
 * @param {string} href
 */
export const link = (label, href, classes = "") => h("a", { href, class: classes }, label);

/**
 * @param {Tone} tone
 * @param {Child} label
 */
export const badge = (tone, label) => span(`badge ${tone}`, label);

/**
 * @param {string} title
 * @param {Child} subtitle
 * @param {Child[]} actions
 */
export const pageHeader = (title, subtitle, ...actions) =>
  h(
    "header",
    { class: "row spread" },
    div("", h("h1", null, title), p("muted", subtitle)),
    div("row", ...actions),
  );

/**
 * @param {string} title
 * @param {Child} actions
 * @param {Child[]} content
 */
export const card = (title, actions, ...content) =>
  h(
    "section",
    { class: "card", "aria-label": title },
    h("header", { class: "row spread" }, h("h2", null, title), div("row", actions)),
    ...content,
  );

/**
 * @param {string} label
 * @param {string} value
 * @param {Child} detail
 */
export const stat = (label, value, detail) =>
  div("card stat", span("muted", label), h("strong", null, value), span("small muted", detail));

/**
 * @param {Tone} tone
 * @param {string} message
 * @param {Child} [action]
 */
export const notice = (tone, message, action) =>
  h("div", { class: `notice row spread ${tone}`, role: "alert" }, p("", message), action);

/**
 * @param {string} title
 * @param {string} explanation
 * @param {Child} [actions]
 */
export const empty = (title, explanation, actions) =>
  div("empty", h("h3", null, title), p("muted", explanation), actions && div("row", actions));

/**
 * A title with a second, smaller line.
 * @param {Child} title
 * @param {Child} detail
 */
export const captioned = (title, detail) =>
  div("captioned", div("", title), div("small muted", detail));

/**
 * @param {string} label
 * @param {number | undefined} share from 0 to 1, or undefined if it is unknown
 * @param {Tone} tone
 */
export function bar(label, share, tone = "busy") {
  const percent = share === undefined ? undefined : Math.round(100 * Math.min(share || 0, 1));
  return h(
    "div",
    { class: `bar ${tone}`, role: "progressbar", "aria-label": label, "aria-valuenow": percent },
    h("div", { style: { width: `${percent ?? 100}%` } }),
  );
}

/**
 * A row of buttons of which one is selected.
 * @param {string} label
 * @param {Record<string, string>} choices labels by value
 * @param {string} selected
 * @param {(value: string) => unknown} select
 */
export function segmented(label, choices, selected, select) {
  return h(
    "div",
    { class: "segmented", role: "group", "aria-label": label },
    Object.entries(choices).map(([value, text]) =>
      h(
        "button",
        { type: "button", "aria-pressed": value === selected, onClick: () => select(value) },
        text,
      ),
    ),
  );
}

/**
 * Shows how long ago a time was, with the local time as a tooltip.
 * @param {string | null} time
 */
export function age(time) {
  if (!time) return "–";
  const date = instant(time);
  return h(
    "time",
    { title: date.toLocaleString() },
    `${duration((Date.now() - date.getTime()) / 1000)} ago`,
  );
}

/**
 * @param {string} position
 * @param {false | (() => void)} previous
 * @param {false | (() => void)} next
 */
export function pager(position, previous, next) {
  /**
   * @param {string} label
   * @param {false | (() => void)} go
   */
  const step = (label, go) =>
    h("button", { class: "button", disabled: !go, onClick: go || undefined }, label);
  return (
    (previous || next) &&
    div(
      "row spread",
      span("small muted", position),
      div("row", step("Previous", previous), step("Next", next)),
    )
  );
}
