import { path } from "../api/client.js";
import { span } from "../ui/dom.js";
import { bytes } from "../ui/format.js";
import { loaded, useGet } from "../ui/resource.js";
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

/** @param {{name: string}} props */
export function MemoryReport({ name }) {
  /** @type {Resource<Api.Memory>} */
  const resource = useGet(path`/collections/${name}/memory`, 30_000);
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
