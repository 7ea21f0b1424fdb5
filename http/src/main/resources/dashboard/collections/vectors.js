import { li, p, ul } from "../ui/dom.js";
import { plural } from "../ui/format.js";
import { badge, captioned, card } from "../ui/widgets.js";

/** Begins the name of a sparse vector that holds the hash of another vector's text. */
export const HASH_PREFIX = "sampo_hash_";

/**
 * Lists a collection's vectors, except for hashes. The unnamed one has an empty name.
 * @param {Api.Config} config
 * @returns {{name: string, label: string, dense?: Api.VectorParams}[]}
 */
export function vectorsOf({ params: { vectors = {}, sparse_vectors } }) {
  const named = /** @type {Record<string, Api.VectorParams>} */ (
    typeof vectors.size === "number" ? { "": vectors } : vectors
  );
  return [
    ...Object.entries(named).map(([name, dense]) => ({
      name,
      label: name || "Unnamed vector",
      dense,
    })),
    ...Object.keys(sparse_vectors ?? {})
      .filter((name) => !name.startsWith(HASH_PREFIX))
      .map((name) => ({ name, label: name })),
  ];
}

/** @param {Api.Config} config */
export function vectorsCard(config) {
  /** @param {Api.VectorParams} params */
  const describe = ({ size, datatype, multivector_config, quantization_config }) => {
    const [quantization = "no"] = Object.keys(
      quantization_config ?? config.quantization_config ?? {},
    );
    return `${multivector_config ? "Multivector" : "Dense"} · ${plural(size, "dimension")} · ${datatype ?? "float32"} · ${quantization} quantization`;
  };
  const items = vectorsOf(config).map(({ label, dense }) =>
    li(
      "split",
      captioned(label, dense ? describe(dense) : "Sparse"),
      badge("plain", dense?.distance ?? "Dot"),
    ),
  );
  return card(
    "Vectors",
    null,
    items.length ? ul("list", items) : p("muted", "This collection stores only payloads."),
  );
}
