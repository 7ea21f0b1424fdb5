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
 * The response fields that carry a dense vector: {@code dense}, the deprecated flat {@code data}
 * that older clients read, or both.
 */
public enum VectorOutputFormat {
  BOTH,
  DENSE,
  FLAT;

  /** The default receive limit of gRPC clients. */
  private static final int DEFAULT_CLIENT_LIMIT_BYTES = 4 << 20;

  private static final int FLOAT_BYTES = 4;

  /** Matches user agents of official clients up to 1.16, which read the deprecated vector field. */
  private static final Pattern FLAT_READERS =
      Pattern.compile("(^|\\s)[a-z]+-client/1\\.(\\d|1[0-6])\\..*");

  boolean hasDense() {
    return this != FLAT;
  }

  boolean hasFlat() {
    return this != DENSE;
  }

  /**
   * Reserves memory for a response and builds it. Dense vectors go into the current protobuf field,
   * the deprecated one or both, depending on the response size and the client.
   */
  public static <A extends MessageLite> A ofRecords(
      Call<?> call, List<PointRecord> records, Function<VectorOutputFormat, A> buildResponse) {
    ResponseHeapEstimator.reserveRecords(call.memory(), records);
    return fit(call, records.stream().map(PointRecord::vectors), buildResponse);
  }

  /** Like {@link #ofRecords}, for the lists of hits of a query, a batch or groups. */
  public static <A extends MessageLite> A ofHits(
      Call<?> call, List<List<ScoredPoint>> batch, Function<VectorOutputFormat, A> buildResponse) {
    ResponseHeapEstimator.reserveHits(call.memory(), batch);
    return fit(call, batch.stream().flatMap(List::stream).map(ScoredPoint::vectors), buildResponse);
  }

  /**
   * Builds a response with dense vectors in both fields. If that would exceed the default receive
   * limit, it fills only the field that this client reads.
   *
   * @param vectors the vectors of each point; {@code null} if they were not requested
   */
  private static <A extends MessageLite> A fit(
      Call<?> call,
      Stream<@Nullable Map<String, VectorValue>> vectors,
      Function<VectorOutputFormat, A> buildResponse) {
    long bytes = bytes(vectors);
    if (2 * bytes <= DEFAULT_CLIENT_LIMIT_BYTES) {
      var both = buildResponse.apply(BOTH);
      if (bytes == 0 || both.getSerializedSize() <= DEFAULT_CLIENT_LIMIT_BYTES) {
        return both;
      }
    }
    return buildResponse.apply(ofLarge(call.userAgent()));
  }

  static VectorOutputFormat ofLarge(@Nullable String agent) {
    return agent != null && FLAT_READERS.matcher(agent).find() ? FLAT : DENSE;
  }

  private static long bytes(Stream<@Nullable Map<String, VectorValue>> vectors) {
    return vectors
        .flatMap(named -> named == null ? Stream.empty() : named.values().stream())
        .mapToLong(vector ->
            vector instanceof VectorValue.Dense(var values)
                ? (long) FLOAT_BYTES * values.length
                : 0)
        .sum();
  }
}
