package io.sampo.cluster.api.settings;

import static io.sampo.runtime.settings.ConfigType.FLAG;
import static io.sampo.runtime.settings.ConfigType.TEXT;
import static io.sampo.runtime.settings.ConfigType.atLeast;
import static io.sampo.runtime.settings.ConfigType.integer;
import static io.sampo.runtime.settings.ConfigType.megabytes;
import static io.sampo.runtime.settings.ConfigType.oneOf;
import static io.sampo.runtime.settings.ConfigType.seconds;

import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.util.Optional;

/** The keys of the section {@code storage}, except the defaults of collections and the buckets. */
public final class StorageKeys {
  public static final KeyGroup KEYS = new KeyGroup();

  public static final ConfigKey<String> STORAGE_PATH =
      KEYS.declare("storage.storage_path", TEXT, "./storage");
  public static final ConfigKey<String> SNAPSHOTS_PATH =
      KEYS.declare("storage.snapshots_path", TEXT, "./snapshots");
  public static final ConfigKey<SnapshotStorage> SNAPSHOTS_STORAGE =
      KEYS.declare(
          "storage.snapshots_config.snapshots_storage", oneOf(SnapshotStorage.values()), "local");
  public static final ConfigKey<Duration> ARCHIVE_INTERVAL =
      KEYS.declare("storage.snapshots_config.archive_interval_sec", seconds(1, 3600), 5);
  public static final ConfigKey<String> WAL_FSYNC =
      KEYS.declare("storage.wal.fsync", oneOf("always", "interval", "never"), "always");
  public static final ConfigKey<Long> WAL_CHANGES_BYTES =
      KEYS.declare("storage.wal.changes_mb", megabytes(0, 1 << 24), 4096);
  public static final ConfigKey<Long> WAL_HISTORY_BYTES =
      KEYS.declare("storage.wal.history_mb", megabytes(0, 1 << 20), 256);
  public static final ConfigKey<Boolean> WARM_UP = KEYS.declare("storage.warm_up", FLAG, true);

  public static final ConfigKey<Optional<Long>> PAGE_CACHE_BYTES =
      KEYS.optional("storage.page_cache_mb", megabytes(0, 1 << 30));

  /** The default verifies 1.4 TB a day. */
  public static final ConfigKey<Duration> DISK_STALL_LIMIT =
      KEYS.declare("storage.disk_stall_limit_sec", seconds(2, 3600), 7);

  public static final ConfigKey<Long> SCRUB_BYTES_PER_SECOND =
      KEYS.declare("storage.scrub_mb_per_sec", megabytes(0, 1 << 20), 16);

  public static final ConfigKey<Duration> ERASURE_LIMIT =
      KEYS.declare("storage.erase_deleted_within_sec", seconds(10, Integer.MAX_VALUE), 604_800);
  public static final ConfigKey<Duration> KEEP_DELETED =
      KEYS.declare("storage.keep_deleted_sec", seconds(0, Integer.MAX_VALUE), 86_400);

  public static final ConfigKey<Duration> REPLICA_IDLE_TIME =
      KEYS.declare("storage.residency.idle_sec", seconds(0, Integer.MAX_VALUE), 60);
  public static final ConfigKey<Integer> MAX_OPEN_REPLICAS =
      KEYS.declare("storage.residency.max_open_replicas", integer(0, Integer.MAX_VALUE), 0);
  public static final ConfigKey<Boolean> IS_LISTENER =
      KEYS.declare(
          "storage.node_type", oneOf("Normal", "Listener").map("Listener"::equals), "Normal");
  public static final ConfigKey<Optional<String>> RECOVERY_MODE =
      KEYS.optional("storage.recovery_mode", TEXT.map(text -> text.isBlank() ? "" : text));

  /** The number of threads for reads, in which 0 has become the number of processors. */
  public static final ConfigKey<Integer> SEARCH_THREADS =
      KEYS.declare(
          "storage.performance.max_search_threads",
          integer(0, 1024)
              .map(count -> count > 0 ? count : Runtime.getRuntime().availableProcessors()),
          0);

  public static final ConfigKey<Integer> OPTIMIZER_CPU_BUDGET =
      KEYS.declare("storage.performance.optimizer_cpu_budget", integer(-1024, 1024), 0);
  public static final ConfigKey<Duration> SEARCH_TIMEOUT =
      KEYS.declare("storage.performance.search_timeout_sec", seconds(1, 86_400), 60);
  public static final ConfigKey<Optional<Integer>> MAX_CONCURRENT_UPDATES =
      KEYS.optional("storage.performance.update_rate_limit", integer(1, Integer.MAX_VALUE));
  public static final ConfigKey<Optional<Integer>> MAX_INCOMING_TRANSFERS =
      KEYS.optional("storage.performance.incoming_shard_transfers_limit", integer(0, 1024), 1);
  public static final ConfigKey<Optional<Integer>> MAX_OUTGOING_TRANSFERS =
      KEYS.optional("storage.performance.outgoing_shard_transfers_limit", integer(0, 1024), 1);
  public static final ConfigKey<Optional<TransferMethod>> TRANSFER_METHOD =
      KEYS.optional(
          "storage.shard_transfer_method",
          oneOf(TransferMethod.STREAM_RECORDS, TransferMethod.SNAPSHOT, TransferMethod.WAL_DELTA));
  public static final ConfigKey<Optional<Long>> MAX_COLLECTIONS =
      KEYS.optional("storage.max_collections", atLeast(1));

  public static final ConfigKey<Boolean> QUOTAS_ENABLED =
      KEYS.declare("storage.quotas.enabled", FLAG, false);
  public static final ConfigKey<Optional<Integer>> QUOTA_MEMORY_PERCENT =
      KEYS.optional("storage.quotas.max_resident_memory_percent", integer(1, 100));
  public static final ConfigKey<Optional<Integer>> QUOTA_DISK_PERCENT =
      KEYS.optional("storage.quotas.max_disk_usage_percent", integer(1, 100));
  public static final ConfigKey<Optional<Integer>> QUOTA_MARGIN_PERCENT =
      KEYS.optional("storage.quotas.release_margin_percent", integer(0, 100));

  /** Where finished snapshots are stored. */
  public enum SnapshotStorage {
    LOCAL,
    /** In local folders of hard links, instead of archives. */
    LINKS,
    S3,
    GCS,
    /** Qdrant's other name for {@link #GCS}. */
    GCP,
    AZURE
  }

  private StorageKeys() {}
}
