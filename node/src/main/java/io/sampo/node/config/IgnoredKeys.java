package io.sampo.node.config;

import static io.sampo.runtime.settings.ConfigType.FLAG;
import static io.sampo.runtime.settings.ConfigType.TEXT;
import static io.sampo.runtime.settings.ConfigType.TREE;
import static io.sampo.runtime.settings.ConfigType.atLeast;
import static io.sampo.runtime.settings.ConfigType.integer;
import static io.sampo.runtime.settings.ConfigType.seconds;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.runtime.settings.KeyGroup;

/** Qdrant's keys that are accepted and validated, but have no effect. Ignoring them is safe. */
final class IgnoredKeys {
  static final KeyGroup KEYS = new KeyGroup();

  /** Not reported as ignored, since Sampo sends no telemetry, just as the setting asks. */
  static final String TELEMETRY_DISABLED = "telemetry_disabled";

  static {
    KEYS.optional("logger.span_events", TREE);
    KEYS.optional("logger.color", TEXT);
    KEYS.optional("logger.on_disk.span_events", TREE);
    KEYS.optional("logger.on_disk.buffer_size_bytes", atLeast(1));
    KEYS.declare(TELEMETRY_DISABLED, FLAG, false);
    KEYS.optional("debugger", TREE);
    KEYS.optional("storage.temp_path", TEXT);
    KEYS.optional("storage.update_concurrency", atLeast(1));
    KEYS.optional("storage.update_queue_size", atLeast(1));
    KEYS.declare("storage.performance.max_optimization_threads", integer(0, 1024), 0);
    KEYS.declare("storage.performance.async_scorer", FLAG, false);
    KEYS.optional("storage.performance.load_concurrency", TREE);
    KEYS.optional("storage.hnsw_global_config", TREE);
    KEYS.optional("storage.collection.strict_mode.multivector_config", TREE);
    KEYS.optional("storage.collection.strict_mode.sparse_config", TREE);
    KEYS.declare("storage.handle_collection_load_errors", FLAG, true);
    KEYS.optional("storage.mmap_advice", TEXT);
    KEYS.optional("storage.low_memory_mode", TEXT);
    KEYS.optional("service.max_workers", integer(0, 1024));
    KEYS.optional("service.http_client_request_timeout_sec", seconds(0, 86_400));
    KEYS.optional("service.http_client_disconnect_timeout_sec", seconds(0, 86_400));
    KEYS.optional("cluster.p2p.connection_pool_size", integer(1, 1024));
    KEYS.optional("cluster.consensus.message_timeout_ticks", atLeast(1));
    // Telemetry reports these two.
    KEYS.add(ClusterKeys.MAX_MESSAGE_QUEUE);
    KEYS.add(ClusterKeys.GRPC_TIMEOUT);
    KEYS.optional("cluster.peer", TREE);
    KEYS.optional("gpu", TREE);
    KEYS.optional("feature_flags", TREE);
  }

  private IgnoredKeys() {}
}
