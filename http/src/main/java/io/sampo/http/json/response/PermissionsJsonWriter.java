package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.access.Rights;
import io.sampo.storage.model.ShardKey;
import java.io.IOException;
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
            case Rights.PerCollection some -> {
              fields.field("global", null).object("collections", names -> levels(some, names));
              if (some.hasShardKeys()) {
                fields.object("shard_keys", names -> shardKeys(some, names));
              }
            }
          }
        });
  }

  private static void levels(Rights.PerCollection rights, JsonObjectWriter fields)
      throws IOException {
    for (var level : new TreeMap<>(rights.levels()).entrySet()) {
      boolean bound = rights.keys().containsKey(level.getKey());
      fields.field(
          level.getKey(),
          switch (level.getValue()) {
            case READ -> bound ? "kr" : "r";
            case POINTS -> bound ? "krw" : "prw";
            case ALL -> "rw";
          });
    }
  }

  private static void shardKeys(Rights.PerCollection rights, JsonObjectWriter fields)
      throws IOException {
    var out = fields.out();
    for (var keys : new TreeMap<>(rights.keys()).entrySet()) {
      out.writeArrayFieldStart(keys.getKey());
      for (var key : keys.getValue()) {
        switch (key) {
          case ShardKey.Name(var name) -> out.writeString(name);
          case ShardKey.Num(var number) -> PointJsonWriter.unsigned(number, out);
        }
      }
      out.writeEndArray();
    }
  }
}
