package io.sampo.cluster.api.settings;

import static io.sampo.runtime.settings.ConfigType.FLAG;
import static io.sampo.runtime.settings.ConfigType.TEXT;
import static io.sampo.runtime.settings.ConfigType.atLeast;
import static io.sampo.runtime.settings.ConfigType.integer;
import static io.sampo.runtime.settings.ConfigType.longInteger;
import static io.sampo.runtime.settings.ConfigType.megabytes;
import static io.sampo.runtime.settings.ConfigType.millis;
import static io.sampo.runtime.settings.ConfigType.oneOf;
import static io.sampo.runtime.settings.ConfigType.seconds;

import io.sampo.cluster.api.cluster.BalanceMode;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;
import io.sampo.storage.io.CpuQuota;
import java.time.Duration;
import java.util.Optional;

/** The keys of the section {@code cluster}. */
public final class ClusterKeys {
  public static final KeyGroup KEYS = new KeyGroup();

  public static final ConfigKey<Boolean> ENABLED = KEYS.declare("cluster.enabled", FLAG, false);
  public static final ConfigKey<Optional<Long>> PEER_ID =
      KEYS.optional("cluster.peer_id", longInteger(1, (1L << 53) - 1));
  public static final ConfigKey<Optional<String>> P2P_HOST =
      KEYS.optional("cluster.p2p.host", TEXT);
  public static final ConfigKey<Integer> P2P_PORT =
      KEYS.declare("cluster.p2p.port", integer(1, 65_535), 6335);
  public static final ConfigKey<Boolean> P2P_TLS =
      KEYS.declare("cluster.p2p.enable_tls", FLAG, false);
  public static final ConfigKey<Integer> CONTROL_PORT =
      KEYS.declare("cluster.p2p.control_port", integer(0, 65_535), 0);
  public static final ConfigKey<Long> TRANSFER_BYTES_PER_SECOND =
      KEYS.declare("cluster.p2p.max_transfer_mb_per_sec", megabytes(0, 1 << 20), 0);
  public static final ConfigKey<Optional<String>> ZONE = KEYS.optional("cluster.zone", TEXT);

  public static final ConfigKey<BalanceMode> BALANCE_MODE =
      KEYS.declare("cluster.balance.auto", oneOf(BalanceMode.values()), "plan");
  public static final ConfigKey<Integer> BALANCE_MAX_TRANSFERS =
      KEYS.declare("cluster.balance.max_transfers", integer(1, 1024), 2);
  public static final ConfigKey<Long> MAX_SHARD_BYTES =
      KEYS.declare("cluster.balance.max_shard_size_mb", megabytes(0, 1 << 30), 0);
  public static final ConfigKey<Duration> RECOVERY_GRACE =
      KEYS.declare("cluster.recovery.grace_s", seconds(0, 1L << 32), 600);

  public static final ConfigKey<Duration> RECOVERY_RETENTION =
      KEYS.declare("cluster.recovery.retain_s", seconds(0, 300), 120);
  public static final ConfigKey<Duration> TICK_PERIOD =
      KEYS.declare("cluster.consensus.tick_period_ms", millis(1, 60_000), 100);
  public static final ConfigKey<Long> COMPACT_WAL_ENTRIES =
      KEYS.declare("cluster.consensus.compact_wal_entries", atLeast(0), 128);
  public static final ConfigKey<Duration> BOOTSTRAP_TIMEOUT =
      KEYS.declare(
          "cluster.consensus.bootstrap_timeout_sec",
          seconds(1, 86_400),
          CpuQuota.OWN.stretch(Duration.ofSeconds(15)).toSeconds());
  public static final ConfigKey<Integer> MAX_MESSAGE_QUEUE =
      KEYS.declare("cluster.consensus.max_message_queue_size", integer(1, 1 << 20), 100);
  public static final ConfigKey<Duration> SILENCE_LIMIT =
      KEYS.declare(
          "cluster.consensus.silence_limit_ms",
          millis(500, 60_000),
          CpuQuota.OWN.stretch(Duration.ofMillis(1500)).toMillis());
  public static final ConfigKey<Integer> MAX_VOTERS =
      KEYS.declare("cluster.consensus.max_voters", integer(3, 9), 5);

  public static final ConfigKey<Duration> GRPC_TIMEOUT =
      KEYS.declare("cluster.grpc_timeout_ms", millis(1, 86_400_000), 60_000);
  public static final ConfigKey<Duration> CONNECTION_TIMEOUT =
      KEYS.declare("cluster.connection_timeout_ms", millis(1, 86_400_000), 2000);
  public static final ConfigKey<Boolean> SERVE_IN_MINORITY =
      KEYS.declare("cluster.serve_in_minority", FLAG, false);
  public static final ConfigKey<Boolean> RESHARDING_ENABLED =
      KEYS.declare("cluster.resharding_enabled", FLAG, true);

  private ClusterKeys() {}
}
