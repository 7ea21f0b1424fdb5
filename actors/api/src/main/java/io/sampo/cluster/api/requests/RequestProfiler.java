package io.sampo.cluster.api.requests;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.access.Rights;
import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Profile;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.shard.ProfileRecorder;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Starts the profiles of a node's point requests, over REST and gRPC. Thread-safe. */
public final class RequestProfiler {
  /** The REST and gRPC header with which a client asks for the profile; also the gRPC trailer. */
  public static final String EXPLAIN_HEADER = "x-sampo-explain";

  private final PeerId self;
  private final SlowRequestLog slowRequests;
  private final TraceExporter traces;

  public RequestProfiler(PeerId self, SlowRequestLog slowRequests, TraceExporter traces) {
    this.traces = traces;
    this.self = self;
    this.slowRequests = slowRequests;
  }

  public SlowRequestLog slowRequests() {
    return slowRequests;
  }

  /**
   * Starts the profile of a request. It records nothing unless the endpoint reads or writes points.
   *
   * @param endpoint the route or method, from a fixed set
   * @param explain the client's flag, or {@code null}
   * @param headers returns a header of the request by its name, or {@code null}
   * @throws RejectedException if the flag is malformed, or the client may not see the profile
   */
  public RequestProfile begin(
      String endpoint,
      @Nullable String collection,
      Rights rights,
      @Nullable String explain,
      Function<String, @Nullable String> headers) {
    if (collection == null || RequestKind.of(endpoint).isEmpty()) {
      return RequestProfile.NONE;
    }
    var trace = traces.begin(headers);
    var level =
        trace != null || slowRequests.isSlow(ProfileStep.DETAIL_NANOS)
            ? ProfileStep.Level.DETAILED
            : ProfileStep.Level.BASIC;
    if (isSet(explain)) {
      // A profile shows peers, shards and row counts, as the collection's cluster info does.
      var denial = rights.rejection(RequiredAccess.INSPECT, collection);
      if (denial.isPresent()) {
        throw RejectedException.forbidden("Cannot explain the request. " + denial.get());
      }
      level = ProfileStep.Level.EXPLAINED;
    }
    return new RecordedRequest(
        endpoint, collection, new ProfileRecorder(endpoint, self, level), trace, slowRequests);
  }

  private static boolean isSet(@Nullable String flag) {
    if (flag != null && !flag.equalsIgnoreCase("true") && !flag.equalsIgnoreCase("false")) {
      throw RejectedException.badInput(
          "`explain` and the header " + EXPLAIN_HEADER + " must be `true` or `false`");
    }
    return Boolean.parseBoolean(flag);
  }

  private record RecordedRequest(
      String endpoint,
      String collection,
      ProfileRecorder recorder,
      @Nullable BiConsumer<Profile, @Nullable Throwable> trace,
      SlowRequestLog slowRequests)
      implements RequestProfile {
    @Override
    public ProfileStep root() {
      return recorder.root();
    }

    @Override
    public Profile snapshot() {
      return ProfileAdvisor.advise(recorder.snapshot());
    }

    @Override
    public <B> void finish(
        long nanos, @Nullable Throwable failure, B body, Function<B, String> summarizer) {
      if (failure != null) {
        root().end(failure);
      }
      if (trace != null) {
        root()
            .put(
                ProfileDetail.COLLECTION,
                ErrorTextTruncator.abbreviate(collection, SlowRequestLog.MAX_COLLECTION_BYTES));
        trace.accept(recorder.snapshot(), failure);
      }
      slowRequests.record(endpoint, collection, nanos, body, summarizer, this::snapshot);
    }
  }
}
