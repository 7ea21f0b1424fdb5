package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.union;

import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import java.util.List;

final class IdReader {
  private IdReader() {}

  static PointId id(Json json) {
    return switch (json) {
      case Json.Int(var value) when value >= 0 -> PointId.num(value);
      case Json.UnsignedInt(var bits) -> PointId.num(bits);
      case Json.Text(var text) -> PointId.parseUuid(text).orElseThrow(() -> notAnId(text));
      case Json.Int(var value) -> throw notAnId(Long.toString(value));
      case Json.Real(var value) -> throw notAnId(Double.toString(value));
      case Json.Null _, Json.Bool _, Json.Arr _, Json.Obj _ -> throw notAnId(json.describe());
    };
  }

  private static JsonFormatException notAnId(String value) {
    return new JsonFormatException(
        "value "
            + value
            + " is not a valid point ID, valid values are either an unsigned integer or a UUID");
  }

  static List<PointId> list(Json json) {
    return JsonValueConverters.list(json, IdReader::id);
  }

  static ShardKeySelector shardKeys(Json json) {
    return union(
        "ShardKeySelector",
        json,
        value ->
            switch (value) {
              case Json.Arr _ ->
                  new ShardKeySelector(JsonValueConverters.list(value, IdReader::shardKey), null);
              case Json.Obj _ -> withFallback(value);
              case Json.Text _,
                  Json.Int _,
                  Json.UnsignedInt _,
                  Json.Real _,
                  Json.Bool _,
                  Json.Null _ ->
                  new ShardKeySelector(List.of(shardKey(value)), null);
            });
  }

  private static ShardKeySelector withFallback(Json json) {
    var fields = JsonObjectAccessor.of(json, "ShardKeyWithFallback").onlySet("target", "fallback");
    return new ShardKeySelector(
        List.of(fields.required("target", IdReader::shardKey)),
        fields.required("fallback", IdReader::shardKey));
  }

  static ShardKey shardKey(Json json) {
    return switch (json) {
      case Json.Text(var name) -> new ShardKey.Name(name);
      case Json.Int(var number) when number >= 0 -> new ShardKey.Num(number);
      case Json.UnsignedInt(var bits) -> new ShardKey.Num(bits);
      case Json.Int _, Json.Real _, Json.Bool _, Json.Null _, Json.Arr _, Json.Obj _ ->
          throw json.typeMismatch("a string or an unsigned integer");
    };
  }
}
