package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A setting that a PATCH can change, with the values that lives give it. Limits of strict mode are
 * too generous to reject a step. {@code CoverageTest} fails if a setting is missing here.
 *
 * @param path its place in the PATCH, with {@code *} for the name of a vector
 */
record Setting(String path, List<JsonNode> values) {
  static final String DEFERS = "optimizers_config/prevent_unoptimized";
  static final String OPTIMIZERS = "optimizers_config/max_optimization_threads";
  static final String REPLICAS = "params/replication_factor";
  static final String MIN_IN_SYNC = "metadata/sampo_min_in_sync";
  static final String CHANGES = "metadata/sampo_changes";
  static final String MAX_POINTS = "strict_mode_config/max_points_count";
  static final String STRICT = "strict_mode_config/enabled";

  private static final String FLAG = "true,false";
  private static final String MEMORY = "'cold','cached'";
  private static final String ANY_MEMORY = MEMORY + ",'pinned'";
  private static final String PLENTY = "100000000,200000000";
  private static final String QUANTIZATION =
      """
      'Disabled',
      {'scalar':{'type':'int8','quantile':0.75,'always_ram':false}},
      {'scalar':{'type':'int8','memory':'cold'}},
      {'product':{'compression':'x8','always_ram':true}},
      {'product':{'compression':'x16','memory':'cached'}},
      {'binary':{'encoding':'two_bits','query_encoding':'scalar8bits','always_ram':false}},
      {'binary':{'memory':'cached'}},
      {'turbo':{'bits':'bits4','always_ram':false}},
      {'turbo':{'bits':'bits2','memory':'cold'}}\
      """;

  static final List<Setting> ALL = all();

  private static List<Setting> all() {
    var all = new ArrayList<Setting>();
    for (var owner : List.of("", "vectors/*/")) {
      add(all, owner, "quantization_config", QUANTIZATION);
      var hnsw = owner + "hnsw_config/";
      add(all, hnsw, "m payload_m", "0,4,16");
      add(all, hnsw, "ef_construct", "8,120,300");
      add(all, hnsw, "full_scan_threshold", "10,10000");
      add(all, hnsw, "max_indexing_threads", "0,1");
      add(all, hnsw, "on_disk inline_storage", FLAG);
      add(all, hnsw, "memory", ANY_MEMORY);
      add(all, hnsw, "indexing_algorithm", "'auto','hnsw'");
      add(all, hnsw, "indexing_effort", "'low','high'");
    }
    add(all, "vectors/*/", "on_disk", FLAG);
    add(all, "vectors/*/", "memory", MEMORY);

    add(all, "sparse_vectors/*/", "modifier", "'idf','idf','none'");
    add(all, "sparse_vectors/*/index/", "datatype", "'float16','uint8','float32'");
    add(all, "sparse_vectors/*/index/", "full_scan_threshold", "1,5000");
    add(all, "sparse_vectors/*/index/", "on_disk", FLAG);
    add(all, "sparse_vectors/*/index/", "memory", ANY_MEMORY);

    add(all, "params/", "replication_factor", "1,2,3");
    add(all, "params/", "write_consistency_factor", "1,2");
    add(all, "params/", "read_fan_out_factor read_fan_out_delay_ms", "0,1");
    add(all, "params/", "on_disk_payload", FLAG);
    add(all, "params/", "payload/memory id_tracker/memory", MEMORY);

    var optimizers = "optimizers_config/";
    add(all, optimizers, "deleted_threshold", "0.01,0.5");
    add(all, optimizers, "vacuum_min_vector_number", "100,1000");
    add(all, optimizers, "default_segment_number", "0,1,3");
    add(all, optimizers, "max_segment_size", "2,8,100000");
    add(all, optimizers, "memmap_threshold", "1,20000");
    add(all, optimizers, "indexing_threshold", "0,1,1,10000");
    add(all, optimizers, "flush_interval_sec", "1,30");
    add(all, optimizers, "max_optimization_threads", "0,1");
    add(all, optimizers, "prevent_unoptimized", FLAG);

    var strict = "strict_mode_config/";
    add(all, strict, "enabled", FLAG);
    add(all, strict, "unindexed_filtering_retrieve unindexed_filtering_update", "true");
    add(all, strict, "search_allow_exact", "true");
    add(all, strict, "require_tenant_filter", "false");
    add(all, strict, "max_resident_memory_percent", "100");
    add(all, strict, "max_query_limit max_timeout max_points_count", PLENTY);
    add(all, strict, "search_max_hnsw_ef search_max_oversampling search_max_batchsize", PLENTY);
    add(all, strict, "upsert_max_batchsize read_rate_limit write_rate_limit", PLENTY);
    add(all, strict, "max_collection_vector_size_bytes max_collection_payload_size_bytes", PLENTY);
    add(all, strict, "filter_max_conditions condition_max_size max_payload_index_count", PLENTY);
    add(all, strict, "multivector_config/*/max_vectors sparse_config/*/max_length", PLENTY);

    add(all, "", "rescoring_strategy", "'auto','by_segment','by_shard'");
    add(all, "metadata/", "owner", "'ann',7,null");
    add(all, "metadata/", "sampo_min_in_sync", "1,2");
    add(all, "metadata/", "sampo_consistency", "'linearizable','eventual'");
    add(all, "metadata/", "sampo_recall", "0.75,0");
    add(all, "metadata/", "sampo_changes", "{'retain_sec':3600,'archive':false},null");
    var expiry = "{'field':'" + Payloads.TIME + "','after_sec':%d},";
    var expiries = expiry.repeat(3).formatted(0, 3_600, Model.NEVER_SECONDS) + "null";
    add(all, "metadata/", "sampo_expiry", expiries);
    return List.copyOf(all);
  }

  private static void add(List<Setting> all, String parent, String names, String values) {
    var parsed = Json.elements(Json.quoted("[" + values + "]"));
    Arrays.stream(names.split(" ")).forEach(name -> all.add(new Setting(parent + name, parsed)));
  }

  /** Returns the paths that this setting has in a collection: one for each vector that it fits. */
  List<String> pathsIn(Model model) {
    if (!path.contains("*")) {
      return List.of(path);
    }
    return model.vectors.entrySet().stream()
        .filter(vector -> vector.getValue().isSparse() == path.contains("sparse"))
        .map(vector -> path.replace("*", vector.getKey()))
        .toList();
  }

  /** Records a change, and forgets the settings that the manual lets it override. */
  static void apply(Model model, String path, JsonNode value) {
    if (path.endsWith("/indexing_effort")) {
      model.settings.remove(path.replace("indexing_effort", "ef_construct"));
    }
    if (path.matches("strict_mode_config/.*/.*")) { // a map of limits is replaced as a whole
      var map = path.substring(0, path.indexOf('/', path.indexOf('/') + 1));
      model.settings.keySet().removeIf(other -> other.startsWith(map));
    }
    model.settings.put(path, value);
  }

  /** Returns whether a collection with these settings accepts writes, and shows them. */
  static boolean areUsable(Model model) {
    int replicas = model.setting(REPLICAS).asInt(1);
    int available = model.traits.keyed() ? 1 : Math.min(replicas, model.traits.peers());
    return model.setting(MIN_IN_SYNC).asInt(1) <= available
        && model.setting("params/write_consistency_factor").asInt(1) <= replicas
        && !(model.setting(DEFERS).asBoolean() && model.setting(OPTIMIZERS).asInt(1) == 0);
  }
}
