// Preact, and shorthands for the most common elements. A function with a lower-case name returns
// markup and is called directly. A capitalized one uses hooks and is rendered with h().

export const { h, render } = window.preact;
export const { useEffect, useErrorBoundary, useLayoutEffect, useMemo, useRef, useState } =
  window.preactHooks;

/**
 * @param {string} tag
 * @returns {(classes: string, ...children: Child[]) => Child}
 */
const element =
  (tag) =>
  (classes, ...children) =>
    h(tag, { class: classes || undefined }, ...children);

export const div = element("div");
export const span = element("span");
export const p = element("p");
export const ul = element("ul");
export const li = element("li");

/**
 * Returns the value of the control that an event handler is attached to.
 * @param {Event} event
 */
export const valueOf = (event) => /** @type {HTMLInputElement} */ (event.currentTarget).value;
