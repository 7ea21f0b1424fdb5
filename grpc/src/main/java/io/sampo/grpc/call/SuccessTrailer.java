package io.sampo.grpc.call;

import io.sampo.cluster.api.points.MissingShards;
import io.sampo.cluster.api.requests.ProfileWriter;
import io.sampo.cluster.api.requests.RequestProfile;
import io.sampo.cluster.api.requests.RequestProfiler;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.Trailer;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.jspecify.annotations.Nullable;

/**
 * Builds the trailer of a successful unary call, which marks a partial result and explains the
 * call.
 */
final class SuccessTrailer {
  private static final Trailer COMPLETE =
      Trailer.create().addHeader(RawHeader.create(GrpcHandlerDependencies.STATUS, "0"));

  /** Keeps the trailer below 8 KiB, the default metadata limit of gRPC clients. */
  private static final int MAX_LISTED_SHARDS = 500;

  /** The room in that limit beside the list of shards. */
  private static final int MAX_PROFILE_CHARS = 5_000;

  private SuccessTrailer() {}

  static Trailer of(@Nullable MissingShards missing, RequestProfile profile) {
    var trailer = of(missing);
    return profile.isExplained()
        ? trailer.addHeader(
            RawHeader.create(
                RequestProfiler.EXPLAIN_HEADER,
                ProfileWriter.toHeader(profile.snapshot(), MAX_PROFILE_CHARS)))
        : trailer;
  }

  private static Trailer of(@Nullable MissingShards missing) {
    var ids = missing == null ? List.<Integer>of() : missing.ids();
    if (ids.isEmpty()) {
      return COMPLETE;
    }
    var listed =
        ids.stream().limit(MAX_LISTED_SHARDS).map(String::valueOf).collect(Collectors.joining(","));
    return COMPLETE
        .addHeader(RawHeader.create("x-sampo-missing-shards", listed))
        .addHeader(RawHeader.create("x-sampo-missing-shard-count", String.valueOf(ids.size())));
  }
}
