// Forms and their labelled controls.
import { asText } from "../api/json.js";
import { h, span, valueOf } from "./dom.js";

/**
 * The text of a form's controls, by name.
 * @typedef {(name: string) => string} Values
 */

/**
 * @param {string} classes
 * @param {(value: Values, data: FormData) => unknown} submit
 * @param {Child[]} content
 */
export function form(classes, submit, ...content) {
  /** @param {SubmitEvent} event */
  const onSubmit = (event) => {
    event.preventDefault();
    const data = new FormData(/** @type {HTMLFormElement} */ (event.currentTarget));
    submit((name) => asText(data.get(name) ?? ""), data);
  };
  return h("form", { class: classes, onSubmit }, ...content);
}

/** @param {string} label */
export const submitButton = (label) => h("button", { class: "button primary" }, label);

/**
 * @param {string} label
 * @param {Child} control
 * @param {string} [hint]
 */
const field = (label, control, hint) =>
  h("label", { class: "field" }, span("", label), control, hint && span("small muted", hint));

/**
 * @param {string} label
 * @param {string} name
 * @param {Record<string, string | number | boolean>} [attributes]
 * @param {string} [hint]
 */
export const input = (label, name, attributes, hint) =>
  field(label, h("input", { name, required: true, autocomplete: "off", ...attributes }), hint);

/**
 * @param {string} label
 * @param {string} name
 * @param {number} initial
 * @param {string} [hint]
 */
export const countInput = (label, name, initial, hint) =>
  input(label, name, { type: "number", min: 1, defaultValue: initial }, hint);

/**
 * A value, or a value with its label.
 * @typedef {string | [value: string, label: string]} Choice
 */

/** @param {Choice[]} choices */
const options = (choices) =>
  choices.map((choice) => {
    const [value, label] = typeof choice === "string" ? [choice, choice] : choice;
    return h("option", { key: value, value }, label);
  });

/**
 * @param {string} label
 * @param {string} name
 * @param {Choice[]} choices
 * @param {string} [hint]
 */
export const select = (label, name, choices, hint) =>
  field(label, h("select", { name }, options(choices)), hint);

/**
 * A drop-down list in which the user must choose, because no choice is safe to assume.
 * @param {string} label
 * @param {string} name
 * @param {Choice[]} choices
 */
export const requiredSelect = (label, name, choices) =>
  field(label, h("select", { name, required: true }, options([["", "Choose…"], ...choices])));

/**
 * The values that a browser offers in an input whose `list` is this id.
 * @param {string} id
 * @param {string[]} values
 */
export const suggestions = (id, values) => h("datalist", { id }, options(values));

/**
 * A drop-down list outside a form, which takes effect at once.
 * @param {string} label
 * @param {Choice[]} choices
 * @param {string} value
 * @param {(value: string) => void} change
 */
export const picker = (label, choices, value, change) =>
  h(
    "label",
    { class: "picker" },
    span("muted", label),
    h(
      "select",
      { value, onChange: (/** @type {Event} */ event) => change(valueOf(event)) },
      options(choices),
    ),
  );

/**
 * @param {string} label
 * @param {string} name
 * @param {string} initial
 * @param {string} [hint]
 */
export function jsonInput(label, name, initial, hint) {
  const rows = Math.min(initial.split("\n").length + 2, 16);
  return field(
    label,
    h("textarea", { name, rows, spellcheck: false, defaultValue: initial }),
    hint,
  );
}
