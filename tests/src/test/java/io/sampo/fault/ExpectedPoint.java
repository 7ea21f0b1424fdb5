package io.sampo.fault;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The expected state of a point: the number that generates its vector, and its payload.
 *
 * @param vector the components are {@code vector, vector + 1, …}
 */
record ExpectedPoint(long vector, Map<String, Long> payload) {
  ExpectedPoint {
    payload = Map.copyOf(payload);
  }

  /**
   * A write to a point, as a state transition. An empty state means that the point does not exist.
   */
  interface Change {
    Optional<ExpectedPoint> apply(Optional<ExpectedPoint> before);
  }

  static Change upsert(long number) {
    return _ -> Optional.of(new ExpectedPoint(number, Map.of("n", number)));
  }

  static Change delete() {
    return _ -> Optional.empty();
  }

  static Change setPayload(String key, long number) {
    return before ->
        before.map(point -> {
          var payload = new TreeMap<>(point.payload());
          payload.put(key, number);
          return new ExpectedPoint(point.vector(), payload);
        });
  }

  static Change overwritePayload(long number) {
    return before -> before.map(point -> new ExpectedPoint(point.vector(), Map.of("o", number)));
  }
}
