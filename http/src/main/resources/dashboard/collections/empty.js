// What views show in place of a collection.
import { can } from "../api/access.js";
import { routeTo } from "../app/router.js";
import { ask } from "../ui/dialog.js";
import { div } from "../ui/dom.js";
import { button, empty, link } from "../ui/widgets.js";
import { createSample, SAMPLE_NAME } from "./sample.js";

export const addSample = () =>
  ask({
    title: "Add a sample collection",
    text: `This creates “${SAMPLE_NAME}”: invented coffees, with vectors that describe their taste.`,
    verb: "Add sample",
    run: createSample,
    done: "The sample is ready. Explore it under Points, or in the Console.",
  });

export function welcome() {
  return div(
    "card",
    can.manage()
      ? empty(
          "No collections yet",
          "Connect any Qdrant client, or look around with some sample data.",
          button("Add a sample collection", addSample, "primary"),
        )
      : empty("No collections", "There is none that your key or token can read."),
  );
}

/** @param {string} name */
export const missingCollection = (name) =>
  div(
    "card",
    empty("Collection not found", `“${name}” does not exist, or you have no access to it.`, [
      link("All collections", routeTo("collections"), "button"),
      can.manage() && link("Restore it", routeTo("backups", { collection: name }), "button"),
    ]),
  );
