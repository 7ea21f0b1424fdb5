package io.sampo.node.config;

import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.ConfigType;
import io.sampo.runtime.settings.KeyGroup;
import io.sampo.storage.schema.RecordFields;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** A section whose keys are the fields of a record. A field without a key is null. */
final class RecordKeys<R> {
  private final String section;
  private final Class<R> record;
  private final Map<String, ConfigKey<?>> keys = new HashMap<>();

  /** Binds declared keys to the fields of their names. The name of a size may add _kb. */
  RecordKeys(Class<R> record, List<ConfigKey<?>> declared) {
    var first = declared.getFirst().path();
    this.section = first.substring(0, first.lastIndexOf('.'));
    this.record = record;
    for (var key : declared) {
      keys.put(key.path().substring(section.length() + 1).replaceFirst("_kb$", ""), key);
    }
    assert RecordFields.of(record).stream()
        .map(RecordFields.Field::name)
        .toList()
        .containsAll(keys.keySet());
  }

  /** Declares an optional key for each plain field, within its bounds. */
  RecordKeys(KeyGroup group, String section, Class<R> record) {
    this.section = section;
    this.record = record;
    for (var field : RecordFields.of(record)) {
      if (field.type() != Map.class) {
        keys.put(field.name(), group.optional(section + '.' + field.name(), type(field)));
      }
    }
  }

  private static ConfigType<?> type(RecordFields.Field field) {
    var type = field.type();
    double min = field.bounds() == null ? 0 : field.bounds().min();
    double max = field.bounds() == null ? Double.MAX_VALUE : field.bounds().max();
    if (type.isEnum()) {
      var constants = List.<Object>of(type.getEnumConstants());
      var words = constants.stream().map(one -> one.toString().toLowerCase(Locale.ROOT)).toList();
      return ConfigType.oneOf(words.toArray(String[]::new))
          .map(word -> constants.get(words.indexOf(word)));
    } else if (type == Long.class) {
      return ConfigType.longInteger((long) min, (long) max);
    } else if (type == Float.class) {
      return ConfigType.decimal(min, max).map(Double::floatValue);
    }
    return type == Double.class ? ConfigType.decimal(min, max) : ConfigType.FLAG;
  }

  String section() {
    return section;
  }

  R read(MergedConfig from) {
    return RecordFields.create(
        record,
        field -> {
          var key = keys.get(field.name());
          Object value = key == null ? null : from.get(key);
          return value instanceof Optional<?> optional ? optional.orElse(null) : value;
        });
  }
}
