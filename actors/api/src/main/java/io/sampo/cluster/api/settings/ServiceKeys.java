package io.sampo.cluster.api.settings;

import static io.sampo.runtime.settings.ConfigType.FLAG;
import static io.sampo.runtime.settings.ConfigType.METRIC_NAME;
import static io.sampo.runtime.settings.ConfigType.TEXT;
import static io.sampo.runtime.settings.ConfigType.decimal;
import static io.sampo.runtime.settings.ConfigType.integer;
import static io.sampo.runtime.settings.ConfigType.megabytes;
import static io.sampo.runtime.settings.ConfigType.seconds;

import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;
import java.time.Duration;
import java.util.Optional;

/** The keys of the section {@code service}, except those of API keys and TLS. */
public final class ServiceKeys {
  public static final KeyGroup KEYS = new KeyGroup();

  public static final ConfigKey<Long> MAX_REQUEST_BYTES =
      KEYS.declare("service.max_request_size_mb", megabytes(1, 2047), 32);
  public static final ConfigKey<Integer> MEMORY_BUDGET_PERCENT =
      KEYS.declare("service.memory_budget_percent", integer(10, 100), 80);
  public static final ConfigKey<String> HOST = KEYS.declare("service.host", TEXT, "::");
  public static final ConfigKey<Integer> HTTP_PORT =
      KEYS.declare("service.http_port", integer(0, 65_535), 6333);
  public static final ConfigKey<Optional<Integer>> GRPC_PORT =
      KEYS.optional("service.grpc_port", integer(0, 65_535), 6334);
  public static final ConfigKey<Optional<Integer>> METRICS_PORT =
      KEYS.optional("service.metrics_port", integer(0, 65_535));
  public static final ConfigKey<Optional<String>> METRICS_PREFIX =
      KEYS.optional("service.metrics_prefix", METRIC_NAME);
  public static final ConfigKey<Boolean> ENABLE_CORS =
      KEYS.declare("service.enable_cors", FLAG, true);
  public static final ConfigKey<Boolean> HIDE_JWT_DASHBOARD =
      KEYS.declare("service.hide_jwt_dashboard", FLAG, false);
  public static final ConfigKey<Boolean> ENFORCE_INTERNAL_AUTH =
      KEYS.declare("service.enforce_internal_auth", FLAG, true);
  public static final ConfigKey<Boolean> HARDWARE_REPORTING =
      KEYS.declare("service.hardware_reporting", FLAG, false);
  public static final ConfigKey<Duration> SLOW_QUERY_TIME =
      KEYS.declare(
          "service.slow_query_secs",
          decimal(0, 86_400).map(secs -> Duration.ofMillis((long) (secs * 1000))),
          1.2);

  /** The part of one core, from 0 to 1, that measuring recall may use. */
  public static final ConfigKey<Double> RECALL_CPU_SHARE =
      KEYS.declare("service.recall_cpu_percent", decimal(0, 100).map(percent -> percent / 100), 2);

  public static final ConfigKey<Boolean> ENABLE_STATIC_CONTENT =
      KEYS.declare("service.enable_static_content", FLAG, true);
  public static final ConfigKey<Optional<String>> STATIC_CONTENT_DIR =
      KEYS.optional("service.static_content_dir", TEXT);
  public static final ConfigKey<Boolean> ENABLE_SNAPSHOT_URL_RECOVERY =
      KEYS.declare("service.enable_snapshot_url_recovery", FLAG, true);
  public static final ConfigKey<Duration> HTTP_KEEP_ALIVE =
      KEYS.declare("service.http_keep_alive_timeout_sec", seconds(0, 86_400), 120);
  public static final ConfigKey<Duration> MAX_CONNECTION_AGE =
      KEYS.declare("service.max_connection_age_sec", seconds(0, 86_400), 0);

  private ServiceKeys() {}
}
