package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.data.access.Rights;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes a client's permissions as JSON. Access levels use the same codes as a JWT's "access"
 * claim, such as "r" for read and "m" for manage.
 */
public final class PermissionsJsonWriter {
  private PermissionsJsonWriter() {}

  public static void write(Rights rights, boolean authRequired, JsonGenerator out)
      throws IOException {
    JsonObjectWriter.object(
        out,
        fields -> {
          fields.field("auth_required", authRequired);
          switch (rights) {
            case Rights.Global(var manages) ->
                fields.field("global", manages ? "m" : "r").object("collections", _ -> {});
            case Rights.PerCollection(var levels) ->
                fields.field("global", null).object("collections", names -> levels(levels, names));
          }
        });
  }

  private static void levels(Map<String, Rights.Level> levels, JsonObjectWriter fields)
      throws IOException {
    for (var level : new TreeMap<>(levels).entrySet()) {
      fields.field(
          level.getKey(),
          switch (level.getValue()) {
            case READ -> "r";
            case POINTS -> "prw";
            case ALL -> "rw";
          });
    }
  }
}
