package io.sampo.storage.payload;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;

/** Finds the latest datetime at a payload path, where a value may be an array. Not thread-safe. */
public final class LatestDatetimeReader {
  /** The result for a payload without a datetime at the path. It is later than any datetime. */
  public static final long NONE = Long.MAX_VALUE;

  private final PayloadPathEvaluator path;
  private final CborPredicate offer = this::offer;
  private long latestMicros;

  public LatestDatetimeReader(JsonPath path) {
    this.path = new PayloadPathEvaluator(path);
  }

  /** Returns epoch microseconds, or {@link #NONE}. */
  public long read(Payload payload) {
    latestMicros = NONE;
    path.visit(payload.cbor(), 0, (bytes, at) -> Cbor.isOrHas(bytes, at, offer));
    return latestMicros;
  }

  private boolean offer(byte[] bytes, int at) {
    if (Cbor.isString(bytes, at)) {
      Datetimes.parseMicros(Cbor.string(bytes, at))
          .ifPresent(micros ->
              latestMicros = latestMicros == NONE ? micros : Math.max(latestMicros, micros));
    }
    return false;
  }
}
