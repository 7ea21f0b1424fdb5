package io.sampo.cluster.data.upkeep;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.sampo.cluster.api.upkeep.PeerUsage;
import io.sampo.cluster.api.upkeep.QuotaConfig;
import io.sampo.cluster.api.upkeep.QuotaStatus;
import io.sampo.cluster.api.upkeep.ResourceUsage;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.data.upkeep.ResourceQuotaState.Resource;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the cluster-wide memory and disk quotas on this node. Usage is measured at most once per
 * second. Thread-safe.
 */
public final class NodeQuotaEnforcer {
  private static final Logger LOG = LoggerFactory.getLogger(NodeQuotaEnforcer.class);
  private static final long FRESH_NANOS = 1_000_000_000;
  private static final int DEFAULT_MARGIN_PERCENT = 5;

  private final QuotaConfig initial;
  private final Supplier<Map<String, String>> keys;
  private final Supplier<ResourceUsage> meter;
  private final LongSupplier nanoTime;

  private Optional<String> parsedText = Optional.empty();
  private QuotaConfig parsed;
  private @Nullable ResourceUsage usage;
  private long measuredAt;
  private ResourceQuotaState memory = new ResourceQuotaState(Resource.MEMORY, false);
  private ResourceQuotaState disk = new ResourceQuotaState(Resource.DISK, false);

  /**
   * Creates the enforcer, which uses {@code initial} until a configuration is stored.
   *
   * @param keys returns the keys of the cluster's metadata
   */
  public NodeQuotaEnforcer(
      QuotaConfig initial,
      Supplier<Map<String, String>> keys,
      Supplier<ResourceUsage> meter,
      LongSupplier nanoTime) {
    this.initial = initial;
    this.parsed = initial;
    this.keys = keys;
    this.meter = meter;
    this.nanoTime = nanoTime;
  }

  /** Parses each stored value once, so that an invalid one is not logged for every write. */
  synchronized QuotaConfig config() {
    var stored = Optional.ofNullable(keys.get().get(CatalogState.QUOTAS_KEY));
    if (!stored.equals(parsedText)) {
      parsed = stored.flatMap(NodeQuotaEnforcer::parse).orElse(initial);
      parsedText = stored;
    }
    return parsed;
  }

  /** Ignores an invalid value, which earlier releases let clients store as a metadata key. */
  private static Optional<QuotaConfig> parse(String text) {
    try {
      var config = JsonMappers.PLAIN.readValue(text, QuotaConfig.class);
      if (config != null && hasValidLimits(config)) {
        return Optional.of(config);
      }
    } catch (JsonProcessingException e) {
      LOG.debug("Cannot parse the stored quota configuration", e);
    }
    LOG.warn("Ignoring the stored quota configuration, which is invalid. PUT /quotas replaces it.");
    return Optional.empty();
  }

  private static boolean hasValidLimits(QuotaConfig config) {
    return isPercent(config.maxResidentMemoryPercent(), 1)
        && isPercent(config.maxDiskUsagePercent(), 1)
        && isPercent(config.releaseMarginPercent(), 0);
  }

  private static boolean isPercent(@Nullable Integer value, int min) {
    return value == null || (value >= min && value <= 100);
  }

  private static int margin(QuotaConfig config) {
    return Objects.requireNonNullElse(config.releaseMarginPercent(), DEFAULT_MARGIN_PERCENT);
  }

  /** Returns the disk usage below which the quota never rejects writes, or 100 without one. */
  public int safeDiskPercent() {
    var config = config();
    var limit = config.maxDiskUsagePercent();
    return config.enabled() && limit != null ? limit - Math.max(1, margin(config)) : 100;
  }

  /** Returns the command that replaces the quota configuration on all nodes. */
  static CatalogCommand.SetKey change(QuotaConfig config) {
    var json = Uncheck.get(() -> JsonMappers.PLAIN.writeValueAsString(config));
    return new CatalogCommand.SetKey(CatalogState.QUOTAS_KEY, json);
  }

  /** Returns the quota configuration and this node's current usage. */
  public synchronized QuotaStatus status() {
    var config = config();
    var now = refreshState(config);
    return new QuotaStatus(
        config,
        now,
        isLimited(config, config.maxResidentMemoryPercent()) ? memory.held() : null,
        isLimited(config, config.maxDiskUsagePercent()) ? disk.held() : null);
  }

  /** Returns the usage that this node reports to other peers. */
  public PeerUsage peerUsage() {
    var now = status().usage();
    return new PeerUsage(
        orNull(now.memory()),
        orNull(now.disk()),
        rejection(null).orElse(null) instanceof Rejection.InsufficientStorage(var reason)
            ? reason
            : null);
  }

  private static @Nullable Integer orNull(OptionalInt percent) {
    return percent.isPresent() ? percent.getAsInt() : null;
  }

  private static boolean isLimited(QuotaConfig config, @Nullable Integer limit) {
    return config.enabled() && limit != null;
  }

  /**
   * Returns the error for writes if this node is over quota.
   *
   * @param ofCollection the collection's own memory limit, in percent
   */
  public synchronized Optional<Rejection> rejection(@Nullable Long ofCollection) {
    var config = config();
    if (!config.enabled() && ofCollection == null) {
      return Optional.empty();
    }
    var now = refreshState(config);
    int margin = margin(config);
    return ResourceQuotaState.ofCollection(now.memory(), ofCollection)
        .or(() -> memory.rejection(now.memory(), config.maxResidentMemoryPercent(), margin))
        .or(() -> disk.rejection(now.disk(), config.maxDiskUsagePercent(), margin));
  }

  /**
   * Throws if this node exceeds a cluster-wide quota or the collection's own memory limit. {@code
   * ofCollection} is that limit, in percent.
   */
  public void check(Optional<Long> ofCollection) {
    RejectedException.throwIfPresent(rejection(ofCollection.orElse(null)));
  }

  private ResourceUsage refreshState(QuotaConfig config) {
    long time = nanoTime.getAsLong();
    var now = usage;
    if (now == null || time - measuredAt >= FRESH_NANOS) {
      now = meter.get();
      usage = now;
      measuredAt = time;
    }
    boolean on = config.enabled();
    int margin = margin(config);
    memory = memory.at(now.memory(), on ? config.maxResidentMemoryPercent() : null, margin);
    disk = disk.at(now.disk(), on ? config.maxDiskUsagePercent() : null, margin);
    return now;
  }
}
