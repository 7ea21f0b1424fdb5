package io.sampo.storage.schema;

import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A collection's configuration, including defaults and the user's JSON {@code metadata}.
 *
 * @param rescoring {@code null} for {@code auto}, which is neither stored nor reported
 * @param settings the {@code sampo_} keys of {@code metadata} that are in effect
 * @param versions maintained by the catalog, and never shown to clients
 */
public record CollectionConfig(
    CollectionParams params,
    HnswConfig hnsw,
    OptimizersConfig optimizers,
    WalConfig wal,
    @Nullable QuantizationConfig quantization,
    @Nullable StrictModeConfig strictMode,
    @Nullable Map<String, @Nullable Object> metadata,
    @Nullable RescoringStrategy rescoring,
    CollectionSettings settings,
    VectorVersions versions) {

  // Not a compact constructor: javac would omit the annotation on the values of `metadata` from the
  // class file, and NullAway would reject the callers in other modules.
  public CollectionConfig(
      CollectionParams params,
      HnswConfig hnsw,
      OptimizersConfig optimizers,
      WalConfig wal,
      @Nullable QuantizationConfig quantization,
      @Nullable StrictModeConfig strictMode,
      @Nullable Map<String, @Nullable Object> metadata,
      @Nullable RescoringStrategy rescoring,
      CollectionSettings settings,
      VectorVersions versions) {
    this.params = params;
    this.hnsw = hnsw;
    this.optimizers = optimizers;
    this.wal = wal;
    this.quantization = quantization;
    this.strictMode = strictMode;
    this.metadata = metadata;
    this.rescoring = rescoring;
    // Stored configurations omit the field if no setting is in effect.
    this.settings = Objects.requireNonNullElse(settings, CollectionSettings.DEFAULTS);
    this.versions = Objects.requireNonNullElse(versions, VectorVersions.NONE);
  }

  /** Creates a configuration with no setting in effect, whatever keys {@code metadata} has. */
  public CollectionConfig(
      CollectionParams params,
      HnswConfig hnsw,
      OptimizersConfig optimizers,
      WalConfig wal,
      @Nullable QuantizationConfig quantization,
      @Nullable StrictModeConfig strictMode,
      @Nullable Map<String, @Nullable Object> metadata,
      @Nullable RescoringStrategy rescoring) {
    this(
        params,
        hnsw,
        optimizers,
        wal,
        quantization,
        strictMode,
        metadata,
        rescoring,
        CollectionSettings.DEFAULTS,
        VectorVersions.NONE);
  }

  /** Returns a copy with another creation time, in epoch microseconds. */
  public CollectionConfig createdAt(long micros) {
    return copy(params.createdAt(micros), optimizers, settings, versions);
  }

  public CollectionConfig withParams(CollectionParams other) {
    return copy(other, optimizers, settings, versions);
  }

  public CollectionConfig withShardNumber(int shards) {
    return copy(params.withShardNumber(shards), optimizers, settings, versions);
  }

  public CollectionConfig withVersions(VectorVersions other) {
    return copy(params, optimizers, settings, other);
  }

  /** Returns a copy with other metadata. Its settings stay as they are. */
  public CollectionConfig withMetadata(@Nullable Map<String, @Nullable Object> other) {
    return new CollectionConfig(
        params,
        hnsw,
        optimizers,
        wal,
        quantization,
        strictMode,
        other,
        rescoring,
        settings,
        versions);
  }

  /** Returns a copy with the non-null optimizer settings of {@code over} applied. */
  public CollectionConfig withOptimizers(OptimizersConfig over) {
    if (over.equals(OptimizersConfig.UNSET)) {
      return this;
    }
    return copy(params, over.over(optimizers), settings, versions);
  }

  /**
   * Returns a copy with the settings that a client's request has set or removed, and checks all
   * settings against the rest of this configuration.
   *
   * @param requested the {@code metadata} of the request, never the stored one
   * @throws InvalidSettingException if a setting does not accept its value
   */
  public CollectionConfig withSettingsFrom(@Nullable Map<String, @Nullable Object> requested) {
    var updated = requested == null ? settings : settings.updatedBy(requested);
    var config = copy(params, optimizers, updated, versions);
    config.checkSettings();
    return config;
  }

  /** Throws {@link InvalidSettingException} if a setting conflicts with this configuration. */
  public void checkSettings() {
    for (var setting : CollectionSetting.all()) {
      if (settings.values().containsKey(setting.key())) {
        setting.checkConstraints(this);
      }
    }
  }

  private CollectionConfig copy(
      CollectionParams params,
      OptimizersConfig optimizers,
      CollectionSettings settings,
      VectorVersions versions) {
    return new CollectionConfig(
        params,
        hnsw,
        optimizers,
        wal,
        quantization,
        strictMode,
        metadata,
        rescoring,
        settings,
        versions);
  }
}
