package io.sampo.grpc.mapping;

import com.google.protobuf.MessageLite;
import io.sampo.grpc.call.Call;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorValue;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * In which fields of an answer dense vectors stand: {@code dense}, or the flat {@code data} that it
 * replaced, and that programs still read. Both hold the same numbers.
 */
public enum VectorForm {
  BOTH,
  DENSE,
  FLAT;

  /** Clients refuse larger messages unless they are told otherwise. */
  private static final int USUAL_LIMIT_BYTES = 4 << 20;

  private static final int FLOAT_BYTES = 4;

  /** Up to 1.16 official clients came with servers that filled the flat field. */
  private static final Pattern FLAT_READERS =
      Pattern.compile("(^|\\s)[a-z]+-client/1\\.(\\d|1[0-6])\\..*");

  boolean hasDense() {
    return this != FLAT;
  }

  boolean hasFlat() {
    return this != DENSE;
  }

  /** An answer with records, as {@link #fit} says. */
  public static <A extends MessageLite> A ofRecords(
      Call<?> call, List<PointRecord> records, Function<VectorForm, A> answer) {
    ResponseCost.reserveRecords(call.memory(), records);
    return fit(call, records.stream().map(PointRecord::vectors), answer);
  }

  /** An answer with hits, as {@link #fit} says. */
  public static <A extends MessageLite> A ofHits(
      Call<?> call, List<ScoredPoint> hits, Function<VectorForm, A> answer) {
    return ofBatch(call, List.of(hits), answer);
  }

  /** An answer with the hits of several requests, as {@link #fit} says. */
  public static <A extends MessageLite> A ofBatch(
      Call<?> call, List<List<ScoredPoint>> batch, Function<VectorForm, A> answer) {
    ResponseCost.reserveHits(call.memory(), batch);
    return fit(call, batch.stream().flatMap(List::stream).map(ScoredPoint::vectors), answer);
  }

  /**
   * An answer with vectors in both fields, or, where that would be more than clients usually take,
   * in the one that this client reads.
   *
   * @param vectors of its points; {@code null} = not asked for
   */
  private static <A extends MessageLite> A fit(
      Call<?> call,
      Stream<@Nullable Map<String, VectorValue>> vectors,
      Function<VectorForm, A> answer) {
    long bytes = bytes(vectors);
    if (2 * bytes <= USUAL_LIMIT_BYTES) {
      var both = answer.apply(BOTH);
      if (bytes == 0 || both.getSerializedSize() <= USUAL_LIMIT_BYTES) {
        return both;
      }
    }
    return answer.apply(ofLarge(call.agent()));
  }

  static VectorForm ofLarge(@Nullable String agent) {
    return agent != null && FLAT_READERS.matcher(agent).find() ? FLAT : DENSE;
  }

  private static long bytes(Stream<@Nullable Map<String, VectorValue>> vectors) {
    return vectors
        .flatMap(named -> named == null ? Stream.empty() : named.values().stream())
        .mapToLong(
            vector ->
                vector instanceof VectorValue.Dense(var values)
                    ? (long) FLOAT_BYTES * values.length
                    : 0)
        .sum();
  }
}
