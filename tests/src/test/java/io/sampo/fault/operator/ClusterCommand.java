package io.sampo.fault.operator;

import java.util.function.Function;

/**
 * The commands that change or inspect a cluster, each with a way to draw its arguments. A name is a
 * route, an operation of {@code POST /collections/{}/cluster}, or a command of the CLI.
 */
enum ClusterCommand {
  MOVE_SHARD("move_shard", 6, draw -> draw.operation(draw.transfer(false))),
  REPLICATE_SHARD("replicate_shard", 6, draw -> draw.operation(draw.transfer(false))),
  ABORT_TRANSFER("abort_transfer", 2, draw -> draw.operation(draw.transfer(true))),
  RESTART_TRANSFER("restart_transfer", 1, draw -> draw.operation(draw.transfer(true))),
  DROP_REPLICA("drop_replica", 6, draw -> draw.operation(draw.replica())),
  CREATE_SHARDING_KEY("create_sharding_key", 1, draw -> draw.operation(draw.newKey())),
  DROP_SHARDING_KEY("drop_sharding_key", 1, draw -> draw.operation(draw.spareKey())),
  REPLICATE_POINTS("replicate_points", 1, draw -> draw.operation(draw.twoKeys())),
  START_RESHARDING("start_resharding", 1, draw -> draw.operation(draw.resharding())),
  FINISH_MIGRATING_POINTS("finish_migrating_points", 1, draw -> draw.operation(draw.replica())),
  COMMIT_READ_HASH_RING("commit_read_hash_ring", 1, draw -> draw.operation("")),
  COMMIT_WRITE_HASH_RING("commit_write_hash_ring", 1, draw -> draw.operation("")),
  FINISH_RESHARDING("finish_resharding", 1, draw -> draw.operation("")),
  ABORT_RESHARDING("abort_resharding", 1, draw -> draw.operation("")),
  CREATE_KEY("PUT /collections/{}/shards", 1, draw -> draw.onCollection(draw.newKey())),
  DELETE_KEY("POST /collections/{}/shards/delete", 1, draw -> draw.onCollection(draw.spareKey())),
  PROMOTE(
      "POST /collections/{}/shards/{}/replicas/promote",
      1,
      draw -> draw.onShard("'peer_id': " + draw.holder())),
  SALVAGE("POST /collections/{}/shards/{}/salvage", 1, draw -> draw.onShard("'dry_run': true")),
  CLEAN_UP("POST /collections/{}/shards/{}/cleanup", 1, draw -> draw.onShard("")),
  COMPACT_LOG("POST /cluster/recover", 1, draw -> draw.route("")),
  REMOVE_PEER("DELETE /cluster/peer/{}", 2, CommandDraw::removal),
  CANCEL_DRAIN("DELETE /cluster/peer/{}/drain", 1, draw -> draw.route("", draw.peer())),
  SET_BALANCE("PUT /cluster/plan", 1, draw -> draw.route(draw.balanceMode())),
  SET_SHARED_INDEXING("PUT /cluster/settings/shared_indexing", 1, draw -> draw.route("")),
  PUT_METADATA("PUT /cluster/metadata/keys/{}", 1, draw -> draw.route("", "note")),
  DELETE_METADATA("DELETE /cluster/metadata/keys/{}", 1, draw -> draw.route("", "note")),
  CLI_STATUS("sampo status", 1, draw -> draw.cli(draw.collection())),
  CLI_DRAIN("sampo drain", 1, draw -> draw.cli(draw.drain())),
  CLI_RESHARD("sampo reshard", 1, draw -> draw.cli(draw.reshard())),
  CLI_SALVAGE("sampo salvage", 1, draw -> draw.cli(draw.salvage())),
  CLI_PROMOTE("sampo promote-replica", 1, draw -> draw.cli(draw.promotion()));

  /** A request, or a command line if {@code method} is empty. */
  record Call(String method, String target, String body) {
    @Override
    public String toString() {
      return method.isEmpty() ? "sampo " + target : String.join(" ", method, target, body);
    }
  }

  final String text;

  /** How often a step sends it. */
  final int weight;

  private final Function<CommandDraw, Call> call;

  ClusterCommand(String text, int weight, Function<CommandDraw, Call> call) {
    this.text = text;
    this.weight = weight;
    this.call = call;
  }

  Call draw(CommandDraw draw) {
    return call.apply(draw);
  }

  boolean concernsShardKeys() {
    return this == CREATE_SHARDING_KEY
        || this == DROP_SHARDING_KEY
        || this == REPLICATE_POINTS
        || this == CREATE_KEY
        || this == DELETE_KEY;
  }

  /** Returns whether it is documented to lose the writes of a replica that is down. */
  boolean isPromotion() {
    return this == PROMOTE || this == CLI_PROMOTE;
  }
}
