import { can } from "../api/access.js";
import { path, request } from "../api/client.js";
import { asText, isObject, pretty } from "../api/json.js";
import { Code } from "../ui/code.js";
import { ask, showDetails } from "../ui/dialog.js";
import { div, h, li, ul } from "../ui/dom.js";
import { input, select } from "../ui/fields.js";
import { button, captioned, card } from "../ui/widgets.js";

/**
 * @typedef {object} Setting
 * @property {string} section
 * @property {string} key
 * @property {string} label
 * @property {string} help
 * @property {boolean} [flag]
 */

/**
 * The most important settings, with their place in the update request.
 * @type {Setting[]}
 */
const SETTINGS = [
  {
    section: "params",
    key: "replication_factor",
    label: "Replication factor",
    help: "Copies of each shard. Lowering it drops replicas.",
  },
  {
    section: "params",
    key: "write_consistency_factor",
    label: "Write consistency factor",
    help: "Replicas that must store a write for it to succeed.",
  },
  {
    section: "hnsw_config",
    key: "m",
    label: "Graph links (m)",
    help: "More links raise recall and memory use. 0 turns the graph off.",
  },
  {
    section: "hnsw_config",
    key: "ef_construct",
    label: "Build effort (ef_construct)",
    help: "A higher value builds a better graph, more slowly.",
  },
  {
    section: "optimizers_config",
    key: "indexing_threshold",
    label: "Indexing threshold",
    help: "KB of vectors from which a segment is indexed. 0 turns indexing off.",
  },
  {
    section: "optimizers_config",
    key: "deleted_threshold",
    label: "Deleted threshold",
    help: "The share of deleted points at which a segment is compacted.",
  },
  {
    section: "params",
    key: "on_disk_payload",
    label: "Payloads on disk",
    help: "Reads payloads on demand, which saves memory.",
    flag: true,
  },
  {
    section: "strict_mode_config",
    key: "enabled",
    label: "Strict mode",
    help: "Rejects requests that exceed the collection's limits.",
    flag: true,
  },
];

/**
 * Returns a setting as JSON text, or an empty string if the server's default applies.
 * @param {unknown} config
 * @param {Setting} setting
 */
function current(config, { section, key, flag }) {
  // Responses spell this section without the "s".
  const values = isObject(config) && config[section.replace("optimizers", "optimizer")];
  return asText((isObject(values) ? values[key] : null) ?? (flag ? false : ""));
}

/**
 * @param {string} name
 * @param {Api.Config} config
 */
export function settingsCard(name, config) {
  return card(
    "Settings",
    [
      button(
        "JSON",
        () => showDetails(`Settings of ${name}`, h(Code, { text: pretty(config) })),
        "quiet",
      ),
      can.manage() && button("Change", () => change(name, config)),
    ],
    ul(
      "list",
      SETTINGS.map((setting) =>
        li(
          "split",
          captioned(setting.label, setting.help),
          h("code", null, current(config, setting) || "default"),
        ),
      ),
    ),
  );
}

/**
 * @param {string} name
 * @param {Api.Config} config
 */
function change(name, config) {
  /** @param {Setting} setting */
  const control = (setting) => {
    const { label, key, help, flag } = setting;
    const value = current(config, setting);
    return flag
      ? select(label, key, [value, String(value !== "true")], help)
      : input(
          label,
          key,
          { type: "number", min: 0, step: "any", required: !!value, defaultValue: value },
          help,
        );
  };
  ask({
    title: `Change ${name}`,
    fields: div("pair", SETTINGS.map(control)),
    verb: "Save",
    run: (value) => {
      /** @type {Record<string, Record<string, unknown>>} */
      const patch = {};
      for (const { section, key, flag } of SETTINGS.filter(
        (each) => value(each.key) !== current(config, each),
      )) {
        (patch[section] ??= {})[key] = flag ? value(key) === "true" : Number(value(key));
      }
      return request("PATCH", path`/collections/${name}`, patch);
    },
    done: "The settings were saved.",
  });
}
