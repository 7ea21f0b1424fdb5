import { can } from "../api/access.js";
import { path, request } from "../api/client.js";
import { span } from "../ui/dom.js";
import { bytes } from "../ui/format.js";
import { loaded, useResource } from "../ui/resource.js";
import { table } from "../ui/table.js";
import { card, notice } from "../ui/widgets.js";
/** @import { Resource } from "../ui/resource.js" */

/** @param {Api.Memory} report */
function parts(report) {
  return [
    ...[...report.vectors, ...report.sparse_vectors].flatMap(
      ({ name, storage, index, quantized }) => [
        { label: `Vectors ${name}`, ...storage },
        { label: `Vector index ${name}`, ...index },
        ...(quantized ? [{ label: `Quantized vectors ${name}`, ...quantized }] : []),
      ],
    ),
    { label: "Payloads", ...report.payload },
    ...report.payload_index.map(({ name, usage }) => ({ label: `Index on ${name}`, ...usage })),
    { label: "Point ids", ...report.other.id_tracker },
    { label: "Total", ...report.total },
  ];
}

/**
 * Loads a collection's memory report, if the credential may read it.
 * @param {string} name
 * @returns {Resource<Api.Memory>}
 */
export const useMemory = (name) =>
  useResource(
    (signal) =>
      can.readCollection(name)
        ? request("GET", path`/collections/${name}/memory`, undefined, signal)
        : Promise.reject(new Error("A tenant cannot read the memory report.")),
    [name],
    30_000,
  );

/** @param {Resource<Api.Memory>} resource */
export function memoryCard(resource) {
  return card(
    "Memory and disk",
    span("small muted", "All replicas"),
    loaded(resource, "the memory report", (report) => [
      report.warnings?.map((warning) => notice("warn", warning)),
      table(parts(report), (part) => part.label, [
        ["Part", (part) => part.label],
        ["Disk", (part) => bytes(part.disk_bytes), "number"],
        ["Page cache", (part) => bytes(part.cached_bytes), "number"],
        ["RAM", (part) => bytes(part.ram_bytes), "number"],
      ]),
    ]),
  );
}
