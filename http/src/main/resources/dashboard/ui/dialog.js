// Modal dialogs and toasts. They have their own roots, so polling never disturbs what is typed.
import { div, h, p, render, useState } from "./dom.js";
import { form } from "./fields.js";
import { asError, refresh } from "./resource.js";
import { button, notice } from "./widgets.js";
/** @import { Values } from "./fields.js" */

const TOAST_MS = 6000;

let warningsShown = 0;

/**
 * @param {Tone} tone
 * @param {string} message
 */
export function toast(tone, message) {
  const element = Object.assign(document.createElement("p"), {
    className: `notice ${tone}`,
    textContent: message,
  });
  document.getElementById("toasts")?.append(element);
  setTimeout(() => element.remove(), TOAST_MS);
}

/**
 * Shows a warning until it is dismissed, since its action may have run in the background.
 * @param {string} message
 */
export function showWarning(message) {
  warningsShown++;
  const element = Object.assign(document.createElement("div"), { className: "lasting" });
  render(
    notice(
      "warn",
      message,
      button("Dismiss", () => element.remove()),
    ),
    element,
  );
  document.getElementById("toasts")?.append(element);
}

/**
 * Runs an action that needs no confirmation, and shows its error.
 * @param {() => Promise<unknown>} action
 */
export const attempt = (action) =>
  action().catch((thrown) => toast("bad", asError(thrown).message));

/**
 * Opens a dialog in place of the current one.
 * @param {string} title
 * @param {(dialog: HTMLDialogElement) => Child} content
 */
function open(title, content) {
  document.querySelectorAll("dialog").forEach((other) => other.close());
  const dialog = document.body.appendChild(document.createElement("dialog"));
  dialog.ariaLabel = title;
  dialog.onclose = () => {
    render(null, dialog);
    dialog.remove();
  };
  render(div("stack", h("h2", null, title), content(dialog)), dialog);
  dialog.showModal();
}

/**
 * Shows details, with buttons for further actions.
 * @param {string} title
 * @param {Child} content
 * @param {Child[]} actions
 */
export function showDetails(title, content, ...actions) {
  open(title, (dialog) => [
    content,
    div(
      "row end",
      button("Close", () => dialog.close()),
      actions,
    ),
  ]);
}

/**
 * @typedef {object} Action
 * @property {string} title
 * @property {string} [text] what will happen; a destructive action names what it destroys
 * @property {Child} [fields]
 * @property {string} verb the label of the confirming button
 * @property {boolean} [destructive]
 * @property {(value: Values, data: FormData) => Promise<unknown>} run
 * @property {string} [done] the message after a success without warnings
 */

/**
 * Asks for confirmation and input, then runs the action. An error keeps the dialog open.
 * @param {Action} action
 */
export function ask(action) {
  open(action.title, (dialog) => h(ActionForm, { action, dialog }));
}

/** @param {{action: Action, dialog: HTMLDialogElement}} props */
function ActionForm({ action, dialog }) {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState("");
  /** @type {Action["run"]} */
  const submit = async (value, data) => {
    if (busy) return;
    setBusy(true);
    setError("");
    const earlier = warningsShown;
    try {
      await action.run(value, data);
      dialog.close();
      if (action.done && warningsShown === earlier) toast("good", action.done);
    } catch (thrown) {
      if (dialog.open) setError(asError(thrown).message);
      else toast("bad", `${action.title}: ${asError(thrown).message}`);
    }
    setBusy(false);
    refresh();
  };
  return form(
    "stack",
    submit,
    action.text && p("", action.text),
    action.fields,
    error && notice("bad", error),
    div(
      "row end",
      button(busy ? "Continue in background" : "Cancel", () => dialog.close()),
      h(
        "button",
        { class: `button primary ${action.destructive ? "danger" : ""}`, "aria-disabled": busy },
        busy ? "Working…" : action.verb,
      ),
    ),
  );
}
