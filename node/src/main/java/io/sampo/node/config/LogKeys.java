package io.sampo.node.config;

import static io.sampo.runtime.settings.ConfigType.FLAG;
import static io.sampo.runtime.settings.ConfigType.LOG_LEVEL;
import static io.sampo.runtime.settings.ConfigType.TEXT;
import static io.sampo.runtime.settings.ConfigType.oneOf;

import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator.Format;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;
import io.sampo.runtime.settings.NodeConfig;
import java.nio.file.Path;
import java.util.Optional;

/** The keys of logging. */
public final class LogKeys {
  static final KeyGroup KEYS = new KeyGroup();

  public static final ConfigKey<String> LEVEL = KEYS.declare("log_level", LOG_LEVEL, "INFO");
  public static final ConfigKey<Optional<String>> CONSOLE_LEVEL =
      KEYS.optional("logger.log_level", LOG_LEVEL);
  public static final ConfigKey<Optional<String>> DISK_FILE =
      KEYS.optional("logger.on_disk.log_file", TEXT);
  public static final ConfigKey<Format> FORMAT =
      KEYS.declare("logger.format", oneOf(Format.values()), "text");
  public static final ConfigKey<Boolean> DISK_ENABLED =
      KEYS.declare("logger.on_disk.enabled", FLAG, false);
  public static final ConfigKey<Optional<String>> DISK_LEVEL =
      KEYS.optional("logger.on_disk.log_level", LOG_LEVEL);
  public static final ConfigKey<Format> DISK_FORMAT =
      KEYS.declare("logger.on_disk.format", oneOf(Format.values()), "text");

  private LogKeys() {}

  /** Returns the level of the console. */
  public static String level(NodeConfig config) {
    return config.get(CONSOLE_LEVEL).orElse(config.get(LEVEL));
  }

  public static Path file(NodeConfig config) {
    var file = config.get(DISK_FILE).orElse(config.get(StorageKeys.STORAGE_PATH) + "/sampo.log");
    return config.workingFolder().resolve(file).normalize();
  }
}
