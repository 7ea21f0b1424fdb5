package io.sampo.node.sweep;

import java.util.List;
import java.util.stream.Stream;

/** A loss of power on all peers, during a change and right after its acknowledgement. */
record PowerCut(Layout layout, Change change) implements Combination {
  enum Layout {
    SINGLE,
    /** The only peer of a cluster. It comes back with {@code --reinit}, which discards its log. */
    SOLE_PEER,
    THREE_PEERS
  }

  /** The changes of metadata, in the order in which they are made. */
  enum Change {
    FIRST_START("GET /collections", ""),
    CREATE_COLLECTION(
        "PUT /collections/a",
        "{'vectors': {'v': {'size': 1, 'distance': 'Dot'}}, 'shard_number': 1}"),
    FIRST_POINTS(
        "PUT /collections/a/points?wait=true",
        "{'batch': {'ids': [1, 2, 3], 'vectors': {'v': [[1], [2], [3]]}}}"),
    UPDATE_COLLECTION("PATCH /collections/a", "{'hnsw_config': {'m': 5}}"),
    CREATE_INDEX(
        "PUT /collections/a/index?wait=true", "{'field_name': 'f', 'field_schema': 'bool'}"),
    DELETE_INDEX("DELETE /collections/a/index/f?wait=true", ""),
    CREATE_VECTOR("PUT /collections/a/vectors/w?wait=true", "{'sparse': {}}"),
    DELETE_VECTOR("DELETE /collections/a/vectors/w?wait=true", ""),
    CREATE_ALIAS(
        "POST /collections/aliases",
        "{'actions': [{'create_alias': {'collection_name': 'a', 'alias_name': 'x'}}]}"),
    RENAME_ALIAS(
        "POST /collections/aliases",
        "{'actions': [{'rename_alias': {'old_alias_name': 'x', 'new_alias_name': 'y'}}]}"),
    DELETE_ALIAS(
        "POST /collections/aliases", "{'actions': [{'delete_alias': {'alias_name': 'y'}}]}"),
    SET_QUOTAS("PUT /quotas?wait=true", "{'enabled': false, 'max_disk_usage_percent': 99}"),
    CREATE_SCHEDULE(
        "PUT /backups/schedules/s",
        "{'interval_sec': 86400, 'keep_last': 1, 'collections': ['a']}"),
    DELETE_SCHEDULE("DELETE /backups/schedules/s", ""),
    FORK("PUT /collections/b", "{'metadata': {'sampo_fork_of': 'a'}}"),
    BACK_UP("POST /backups", "{'collections': ['b']}"),
    DELETE_COLLECTION("DELETE /collections/b", ""),
    RESTORE_DELETED("POST /deleted/$deletion/restore?as=d", ""),
    PURGE_DELETED("DELETE /deleted/$deletion", ""),
    RESTORE("POST /backups/$backup/restore", "{}"),

    // The following need cluster mode.
    SET_KEY("PUT /cluster/metadata/keys/k?wait=true", "1"),
    DELETE_KEY("DELETE /cluster/metadata/keys/k?wait=true", ""),
    SET_BALANCER("PUT /cluster/plan", "{'auto': 'off'}"),
    CREATE_KEYED_COLLECTION("PUT /collections/c", "{'vectors': {}, 'sharding_method': 'custom'}"),
    CREATE_SHARD_KEY("PUT /collections/c/shards", "{'shard_key': 'k', 'shards_number': 1}"),
    DELETE_SHARD_KEY("POST /collections/c/shards/delete", "{'shard_key': 'k'}"),
    RESHARD("POST /collections/b/cluster", "{'start_resharding': {'shard_number': 2}}"),

    // The following need other peers. $holder has a replica of the collection, and $other has none.
    MOVE_SHARD(
        "POST /collections/a/cluster",
        "{'move_shard': {'shard_id': 0, 'from_peer_id': $holder, 'to_peer_id': $other}}"),
    REPLICATE_SHARD(
        "POST /collections/a/cluster",
        "{'replicate_shard': {'shard_id': 0, 'from_peer_id': $holder, 'to_peer_id': $other}}"),
    DROP_REPLICA(
        "POST /collections/a/cluster", "{'drop_replica': {'shard_id': 0, 'peer_id': $holder}}");

    final String route;
    final String body;

    Change(String route, String body) {
      this.route = route;
      this.body = body;
    }

    boolean isPossibleIn(Layout layout) {
      return switch (layout) {
        case SINGLE -> compareTo(SET_KEY) < 0;
        case SOLE_PEER -> compareTo(MOVE_SHARD) < 0;
        case THREE_PEERS -> true;
      };
    }
  }

  static List<PowerCut> all() {
    return Stream.of(Layout.values())
        .flatMap(layout ->
            Stream.of(Change.values())
                .filter(change -> change.isPossibleIn(layout))
                .map(change -> new PowerCut(layout, change)))
        .toList();
  }

  @Override
  public String name() {
    return "power/" + Combination.nameOf(layout, change);
  }
}
