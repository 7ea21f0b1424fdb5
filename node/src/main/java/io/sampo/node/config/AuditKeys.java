package io.sampo.node.config;

import static io.sampo.runtime.settings.ConfigType.FLAG;
import static io.sampo.runtime.settings.ConfigType.TEXT;
import static io.sampo.runtime.settings.ConfigType.integer;
import static io.sampo.runtime.settings.ConfigType.oneOf;

import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;

/** The keys of the section {@code audit}. */
public final class AuditKeys {
  static final KeyGroup KEYS = new KeyGroup();

  public static final ConfigKey<Boolean> ENABLED = KEYS.declare("audit.enabled", FLAG, false);
  public static final ConfigKey<Output> OUTPUT =
      KEYS.declare("audit.output", oneOf(Output.values()), "file");
  public static final ConfigKey<String> DIR = KEYS.declare("audit.dir", TEXT, "./storage/audit");
  public static final ConfigKey<Boolean> ROTATES_HOURLY =
      KEYS.declare("audit.rotation", oneOf("daily", "hourly").map("hourly"::equals), "daily");
  public static final ConfigKey<Integer> MAX_FILES =
      KEYS.declare("audit.max_log_files", integer(0, 1 << 20), 7);
  public static final ConfigKey<Boolean> TRUST_FORWARDED =
      KEYS.declare("audit.trust_forwarded_headers", FLAG, false);
  public static final ConfigKey<Boolean> LOG_API = KEYS.declare("audit.log_api", FLAG, true);

  /** Where audit lines go. */
  public enum Output {
    FILE,
    STDOUT,
    STDERR,
    /** Audit lines are written both to files and to standard output. */
    BOTH;

    public boolean hasFiles() {
      return this == FILE || this == BOTH;
    }
  }

  private AuditKeys() {}
}
