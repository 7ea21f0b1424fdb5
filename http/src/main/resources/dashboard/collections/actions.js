import { path, request } from "../api/client.js";
import { parseObject } from "../api/json.js";
import { navigate } from "../app/router.js";
import { ask } from "../ui/dialog.js";
import { div, h } from "../ui/dom.js";
import { countInput, input, jsonInput, select } from "../ui/fields.js";
import { plural } from "../ui/format.js";

/** @param {Api.Overview} overview */
export function createCollection({ peers, distributed }) {
  ask({
    title: "New collection",
    fields: [
      input("Name", "name"),
      div(
        "pair",
        countInput("Dimensions", "size", 384, "The length of your model's vectors."),
        select(
          "Distance",
          "distance",
          ["Cosine", "Dot", "Euclid", "Manhattan"],
          "Most text models use Cosine.",
        ),
        countInput("Shards", "shards", peers.length, "Parts that can be on different peers."),
        distributed &&
          input(
            "Replication factor",
            "replicas",
            { type: "number", min: 1, required: false, placeholder: "Default" },
            "Copies of each shard. Two survive the loss of a peer.",
          ),
      ),
      h(
        "details",
        null,
        h("summary", null, "More settings"),
        jsonInput(
          "JSON",
          "more",
          "{}",
          "Fields of the create request, such as sparse_vectors. They replace those above.",
        ),
      ),
    ],
    verb: "Create",
    run: (value) =>
      request("PUT", path`/collections/${value("name")}`, {
        vectors: { size: Number(value("size")), distance: value("distance") },
        shard_number: Number(value("shards")),
        replication_factor: Number(value("replicas")) || undefined,
        ...parseObject(value("more")),
      }),
    done: "The collection was created.",
  });
}

/** @param {Api.Collection} collection */
export function forkCollection({ name }) {
  ask({
    title: "Fork collection",
    text: `A fork is an independent copy of “${name}” that shares its files. It is not a backup.`,
    fields: input("Name", "name"),
    verb: "Fork",
    run: (value) =>
      request("PUT", path`/collections/${value("name")}`, { metadata: { sampo_fork_of: name } }),
    done: "The fork was created.",
  });
}

/** @param {Api.Collection} collection */
export function deleteCollection({ name, points_count }) {
  ask({
    title: "Delete collection",
    text: `This deletes “${name}” and its ${plural(points_count, "point")} from all peers. If the server keeps its files, “Recently deleted” can bring it back for a while.`,
    verb: "Delete collection",
    destructive: true,
    run: () => request("DELETE", path`/collections/${name}`).then(() => navigate("collections")),
    done: "The collection was deleted.",
  });
}
