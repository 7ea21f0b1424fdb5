package io.sampo.node.cli.terminal;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.api.backup.RestoresApi;
import io.sampo.cluster.api.standby.StandbyStatus;
import io.sampo.runtime.JsonMappers;
import org.apache.commons.io.function.Uncheck;

/**
 * The JSON that {@code --json} prints: records with snake-case keys and their nulls, and maps with
 * sorted keys. Scripts depend on it, so mix-ins hold the API's records to the released keys.
 */
final class PrintedJson {
  private static final ObjectMapper MAPPER =
      JsonMappers.lenient()
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
          .addMixIn(ArchivesApi.Status.class, WithoutInternals.class)
          .addMixIn(RestoresApi.Status.class, WithoutInternals.class)
          .addMixIn(StandbyStatus.Copy.class, WithoutInternals.class)
          .build();

  @JsonIgnoreProperties({"id", "at", "peer_id", "unsent"})
  private interface WithoutInternals {}

  private PrintedJson() {}

  static String of(Object value) {
    return Uncheck.get(() -> MAPPER.writeValueAsString(value));
  }
}
