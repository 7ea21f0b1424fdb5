package io.sampo.cluster.api.requests;

import io.sampo.storage.model.Profile;
import io.sampo.storage.model.ProfileStep;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The profile of one client request, as the REST and gRPC servers use it. */
public interface RequestProfile {
  /** The profile of a request that neither reads nor writes points. */
  RequestProfile NONE =
      new RequestProfile() {
        @Override
        public ProfileStep root() {
          return ProfileStep.NONE;
        }

        @Override
        public Profile snapshot() {
          throw new IllegalStateException("nothing was recorded");
        }

        @Override
        public <B> void finish(
            long nanos, @Nullable Throwable failure, B body, Function<B, String> summarizer) {}
      };

  ProfileStep root();

  /** Returns true if the response must include the {@link #snapshot}. */
  default boolean isExplained() {
    return root().level() == ProfileStep.Level.EXPLAINED;
  }

  /** Returns the steps so far, with advice. */
  Profile snapshot();

  /**
   * Reports that the request has its result, or the first page of it.
   *
   * @param summarizer converts the body to JSON; called only if the request was slow
   */
  <B> void finish(long nanos, @Nullable Throwable failure, B body, Function<B, String> summarizer);
}
