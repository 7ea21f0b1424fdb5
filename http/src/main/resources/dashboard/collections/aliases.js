import { can } from "../api/access.js";
import { request } from "../api/client.js";
import { ask } from "../ui/dialog.js";
import { li, p, span, ul } from "../ui/dom.js";
import { input } from "../ui/fields.js";
import { button, card } from "../ui/widgets.js";

/** @param {object} action */
const changeAlias = (action) => request("POST", "/collections/aliases", { actions: [action] });

/** @param {Api.Collection} collection */
export function aliasesCard({ name, aliases }) {
  const add = () =>
    ask({
      title: "Add an alias",
      fields: input(
        "Alias",
        "alias",
        {},
        "An existing alias of this name switches to this collection.",
      ),
      verb: "Add",
      run: (value) =>
        changeAlias({ create_alias: { collection_name: name, alias_name: value("alias") } }),
    });
  /** @param {string} alias */
  const remove = (alias) =>
    ask({
      title: "Delete alias",
      text: `Requests to “${alias}” will fail. The collection “${name}” stays.`,
      verb: "Delete alias",
      destructive: true,
      run: () => changeAlias({ delete_alias: { alias_name: alias } }),
    });
  const items = aliases.map((alias) =>
    li(
      "split",
      span("", alias),
      can.manage() && button("Delete", () => remove(alias), "quiet danger"),
    ),
  );
  return card(
    "Aliases",
    can.manage() && button("Add alias", add),
    items.length
      ? ul("list", items)
      : p("muted", "None. An alias is a second name that can switch between collections."),
  );
}
