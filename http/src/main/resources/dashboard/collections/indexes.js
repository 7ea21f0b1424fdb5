import { can } from "../api/access.js";
import { path, request } from "../api/client.js";
import { ask } from "../ui/dialog.js";
import { li, p, ul } from "../ui/dom.js";
import { input, select } from "../ui/fields.js";
import { plural } from "../ui/format.js";
import { button, captioned, card } from "../ui/widgets.js";

const FIELD_TYPES = ["keyword", "integer", "float", "text", "bool", "datetime", "geo", "uuid"];

/**
 * @param {string} name
 * @param {Api.CollectionInfo} info
 */
export function indexesCard(name, info) {
  const add = () =>
    ask({
      title: "Add a payload index",
      fields: [
        input("Field", "field", {}, "A key or a path, such as address.city."),
        select(
          "Type",
          "type",
          FIELD_TYPES,
          "keyword matches whole values, and text matches words.",
        ),
      ],
      verb: "Add",
      run: (value) => addIndex(name, value("field"), value("type")),
    });
  /** @param {string} field */
  const remove = (field) =>
    ask({
      title: "Delete index",
      text: `This deletes the index on “${field}” in “${name}”. The payloads stay.`,
      verb: "Delete index",
      destructive: true,
      run: () => request("DELETE", path`/collections/${name}/index/${field}?wait=true`),
    });
  const allowed = can.changeCollection(name);
  const items = Object.entries(info.payload_schema).map(([field, { data_type, points }]) =>
    li(
      "split",
      captioned(field, `${data_type} · ${plural(points, "point")}`),
      allowed && button("Delete", () => remove(field), "quiet danger"),
    ),
  );
  return card(
    "Payload indexes",
    allowed && button("Add index", add),
    items.length ? ul("list", items) : p("muted", "None. An index speeds up filters on its field."),
  );
}

/**
 * Adds an index. A field has only one, so this asks before it replaces another.
 * @param {string} name
 * @param {string} field
 * @param {string} type
 */
async function addIndex(name, field, type) {
  const target = path`/collections/${name}`;
  const put = () =>
    request("PUT", `${target}/index?wait=true`, { field_name: field, field_schema: type });
  /** @type {Api.CollectionInfo} */
  const { payload_schema } = await request("GET", target);
  const [, existing] = Object.entries(payload_schema).find(([key]) => key === field) ?? [];
  if (!existing) return put();
  return ask({
    title: "Replace index",
    text: `“${field}” has an index of type ${existing.data_type}. This replaces it and its settings with one of type ${type}.`,
    verb: "Replace index",
    destructive: true,
    run: put,
  });
}
