package io.sampo.storage.schema;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The values that a {@link CollectionSetting} accepts.
 *
 * @param description completes the sentence "The value must be ..."
 * @param parser converts a JSON value, or returns empty if it is not accepted
 */
public record SettingType<T>(String description, Function<Object, Optional<T>> parser) {

  static SettingType<Integer> integerFrom(int min) {
    return new SettingType<>(
        "an integer of at least " + min,
        value ->
            // Durations often arrive as whole floats, such as 60.0.
            value instanceof Number number
                    && number.doubleValue() == number.intValue()
                    && number.intValue() >= min
                ? Optional.of(number.intValue())
                : Optional.empty());
  }

  /** Returns the type of a number in a range, in which 0 stands for none. */
  static SettingType<Double> zeroOrBetween(double min, double max) {
    return new SettingType<>(
        "0, or a number from " + min + " to " + max,
        value ->
            value instanceof Number number
                ? Optional.of(Math.abs(number.doubleValue()))
                    .filter(it -> it == 0 || (number.doubleValue() >= min && it <= max))
                : Optional.empty());
  }

  /** Returns the type of an object that is empty, or has a number of seconds and perhaps a flag. */
  static SettingType<Map<String, Object>> seconds(String key, String flag) {
    return new SettingType<>(
        "`{}`, or an object with `%s` (an integer from 1 to 2^31 - 1) and optionally `%s` (a boolean)"
            .formatted(key, flag),
        value -> {
          if (!(value instanceof Map<?, ?> json && json.get(key) instanceof Number given)) {
            return Optional.of(Map.<String, Object>of()).filter(value::equals);
          }
          var parsed = new TreeMap<String, Object>();
          integerFrom(1).parser().apply(given).ifPresent(time -> parsed.put(key, time.longValue()));
          if (json.get(flag) instanceof Boolean isSet) {
            parsed.put(flag, isSet);
          }
          return parsed.size() == json.size()
              ? Optional.of(Collections.unmodifiableMap(parsed))
              : Optional.empty();
        });
  }

  static SettingType<String> oneOf(String... words) {
    var accepted = List.of(words);
    return new SettingType<>(
        accepted.stream().map(word -> "`\"" + word + "\"`").collect(Collectors.joining(" or ")),
        value -> accepted.stream().filter(value::equals).findFirst());
  }
}
