package io.sampo.cluster.api.access;

import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.UpdateRequest;

/** Qdrant's names of operations, for the {@code method} field of the audit log. */
public final class AuditMethods {
  private AuditMethods() {}

  /**
   * Returns the name of a REST route or gRPC method. One without a name is known by its path
   * template, as snapshot uploads are in Qdrant.
   */
  public static String of(String operation) {
    var route = operation.replace("{shard_id}", "{shard}");
    return switch (route.replace("/collections/{collection_name}", "~").replace("/qdrant.", "")) {
      case "GET /collections", "Collections/List" -> "list_collections";
      case "GET ~", "Collections/Get" -> "get_collection";
      case "PUT ~", "Collections/Create" -> "create_collection";
      case "PATCH ~", "Collections/Update" -> "update_collection";
      case "DELETE ~", "Collections/Delete" -> "delete_collection";
      case "GET ~/exists", "Collections/CollectionExists" -> "collection_exists";
      case "GET ~/optimizations" -> "get_optimizations";
      case "GET ~/memory" -> "get_collection_memory";
      case "POST /collections/aliases", "Collections/UpdateAliases" -> "change_aliases";
      case "GET /aliases", "Collections/ListAliases" -> "list_aliases";
      case "GET ~/aliases", "Collections/ListCollectionAliases" -> "list_collection_aliases";
      case "PUT ~/index", "Points/CreateFieldIndex" -> "create_payload_index";
      case "DELETE ~/index/{field_name}", "Points/DeleteFieldIndex" -> "drop_payload_index";
      case "PUT ~/vectors/{vector_name}", "Points/CreateVectorName" -> "create_named_vector";
      case "DELETE ~/vectors/{vector_name}", "Points/DeleteVectorName" -> "delete_named_vector";
      case "PUT ~/points", "Points/Upsert" -> "upsert_points";
      case "POST ~/points/delete", "Points/Delete" -> "delete_points";
      case "PUT ~/points/vectors", "Points/UpdateVectors" -> "update_vectors";
      case "POST ~/points/vectors/delete", "Points/DeleteVectors" -> "delete_vectors";
      case "POST ~/points/payload", "Points/SetPayload" -> "set_payload";
      case "PUT ~/points/payload", "Points/OverwritePayload" -> "overwrite_payload";
      case "POST ~/points/payload/delete", "Points/DeletePayload" -> "delete_payload";
      case "POST ~/points/payload/clear", "Points/ClearPayload" -> "clear_payload";
      case "POST ~/points", "GET ~/points/{id}", "POST ~/shards/{shard}/points", "Points/Get" ->
          "retrieve";
      case "POST ~/points/scroll", "POST ~/shards/{shard}/points/scroll", "Points/Scroll" ->
          "scroll";
      case "POST ~/points/count", "POST ~/shards/{shard}/points/count", "Points/Count" -> "count";
      case "POST ~/facet", "Points/Facet" -> "facet";
      case "POST ~/points/query", "Points/Query" -> "query_batch";
      case "POST ~/points/query/batch", "Points/QueryBatch" -> "query_batch";
      case "POST ~/points/search", "Points/Search" -> "core_search_batch";
      case "POST ~/points/search/batch", "Points/SearchBatch" -> "core_search_batch";
      case "POST ~/points/recommend", "Points/Recommend" -> "recommend";
      case "POST ~/points/recommend/batch", "Points/RecommendBatch" -> "recommend_batch";
      case "POST ~/points/discover", "Points/Discover" -> "discover";
      case "POST ~/points/discover/batch", "Points/DiscoverBatch" -> "discover_batch";
      case "POST ~/points/query/groups", "Points/QueryGroups" -> "group";
      case "POST ~/points/search/groups", "Points/SearchGroups" -> "group";
      case "POST ~/points/recommend/groups", "Points/RecommendGroups" -> "group";
      case "POST ~/points/search/matrix/pairs", "Points/SearchMatrixPairs" ->
          "search_points_matrix";
      case "POST ~/points/search/matrix/offsets", "Points/SearchMatrixOffsets" ->
          "search_points_matrix";
      case "GET /cluster" -> "cluster_status";
      case "POST /cluster/recover" -> "recover_current_peer";
      case "DELETE /cluster/peer/{peer_id}" -> "remove_peer";
      case "GET /cluster/metadata/keys" -> "get_cluster_metadata_keys";
      case "GET /cluster/metadata/keys/{key}" -> "get_cluster_metadata_key";
      case "PUT /cluster/metadata/keys/{key}" -> "update_cluster_metadata_key";
      case "DELETE /cluster/metadata/keys/{key}" -> "delete_cluster_metadata_key";
      case "GET ~/cluster", "Collections/CollectionClusterInfo" -> "get_collection_cluster";
      case "POST ~/cluster", "Collections/UpdateCollectionClusterSetup" ->
          "update_collection_cluster";
      case "GET ~/shards", "Collections/ListShardKeys" -> "get_collection_shard_keys";
      case "PUT ~/shards", "Collections/CreateShardKey" -> "create_shard_key";
      case "POST ~/shards/delete", "Collections/DeleteShardKey" -> "drop_shard_key";
      case "POST ~/shards/{shard}/cleanup" -> "cleanup_local_shard";
      case "GET /snapshots", "Snapshots/ListFull" -> "list_full_snapshots";
      case "POST /snapshots", "Snapshots/CreateFull" -> "create_full_snapshot";
      case "GET /snapshots/{snapshot_name}" -> "get_full_snapshot";
      case "DELETE /snapshots/{snapshot_name}", "Snapshots/DeleteFull" -> "delete_full_snapshot";
      case "GET ~/snapshots", "Snapshots/List" -> "list_snapshots";
      case "POST ~/snapshots", "Snapshots/Create" -> "create_snapshot";
      case "GET ~/snapshots/{snapshot_name}" -> "get_snapshot";
      case "DELETE ~/snapshots/{snapshot_name}", "Snapshots/Delete" -> "delete_collection_snapshot";
      case "PUT ~/snapshots/recover" -> "recover_from_snapshot";
      case "GET ~/shards/{shard}/snapshots" -> "list_shard_snapshots";
      case "POST ~/shards/{shard}/snapshots" -> "create_shard_snapshot";
      case "GET ~/shards/{shard}/snapshots/{snapshot_name}" -> "download_shard_snapshot";
      case "DELETE ~/shards/{shard}/snapshots/{snapshot_name}" -> "delete_shard_snapshot";
      case "PUT ~/shards/{shard}/snapshots/recover" -> "recover_shard_snapshot";
      case "GET ~/shards/{shard}/snapshot", "POST ~/shards/{shard}/snapshot/partial/create" ->
          "stream_shard_snapshot";
      case "GET ~/shards/{shard}/snapshot/partial/manifest" -> "get_partial_snapshot_manifest";
      case "POST ~/shards/{shard}/snapshot/partial/recover_from" -> "recover_partial_snapshot_from";
      case "GET /issues" -> "issues";
      case "DELETE /issues" -> "clear_issues";
      case "GET /quotas" -> "get_quotas";
      case "PUT /quotas" -> "update_quotas";
      case "GET /logger" -> "get_logger_config";
      case "POST /logger" -> "update_logger_config";
      case "GET /profiler/slow_requests" -> "get_slow_requests";
      case "GET /stacktrace" -> "get_stacktrace";
      case "POST /audit/logs" -> "get_audit_logs";
      case "GET /debugger" -> "get_debugger_config";
      case "PATCH /debugger" -> "update_debugger_config";
      default -> route.substring(route.indexOf(' ') + 1);
    };
  }

  /** Returns the name of an update, which depends on how it selects its points. */
  static String of(UpdateRequest update) {
    return switch (update) {
      case UpdateRequest.Upsert(_, var mode, var filter, _) ->
          filter == null && mode == UpdateRequest.UpdateMode.UPSERT
              ? "upsert_points"
              : "upsert_points_conditional";
      case UpdateRequest.Delete(var points, _) ->
          points instanceof PointSelector.Ids ? "delete_points" : "delete_points_by_filter";
      case UpdateRequest.UpdateVectors _ -> "update_vectors";
      case UpdateRequest.DeleteVectors(_, var filter, _, _) ->
          filter == null ? "delete_vectors" : "delete_vectors_by_filter";
      case UpdateRequest.SetPayload _ -> "set_payload";
      case UpdateRequest.OverwritePayload _ -> "overwrite_payload";
      case UpdateRequest.DeletePayload _ -> "delete_payload";
      case UpdateRequest.ClearPayload(var points, _) ->
          points instanceof PointSelector.Ids ? "clear_payload" : "clear_payload_by_filter";
    };
  }
}
