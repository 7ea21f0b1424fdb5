package io.sampo.cluster.api.upkeep;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import org.jspecify.annotations.Nullable;

/**
 * The memory and disk usage, in percent, at which nodes reject writes. The record is stored as
 * JSON, so its field names must not change.
 *
 * @param releaseMarginPercent how far usage must drop below a limit before writes resume; {@code
 *     null} means 5
 */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QuotaConfig(
    boolean enabled,
    @Nullable Integer maxResidentMemoryPercent,
    @Nullable Integer maxDiskUsagePercent,
    @Nullable Integer releaseMarginPercent) {
  public static final QuotaConfig NONE = new QuotaConfig(false, null, null, null);
}
