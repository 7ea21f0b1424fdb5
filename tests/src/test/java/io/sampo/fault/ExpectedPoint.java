package io.sampo.fault;

import java.util.Map;

/**
 * The expected state of a point: the number that generates its vector, and its payload.
 *
 * @param vector the components are {@code vector, vector + 1, …}
 */
record ExpectedPoint(long vector, Map<String, Long> payload) {
  ExpectedPoint {
    payload = Map.copyOf(payload);
  }
}
