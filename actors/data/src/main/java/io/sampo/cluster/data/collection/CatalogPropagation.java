package io.sampo.cluster.data.collection;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.io.CpuQuota;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the response to a metadata change until every live peer has applied it, so that the
 * client's next request sees the change on any of them. A peer that takes too long does not fail
 * the request, because the change is committed. Thread-safe.
 */
record CatalogPropagation(Catalog catalog, ClusterMembershipView peers) {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogPropagation.class);

  /**
   * The longest wait. A peer that cannot apply changes delays them by this time until it reports
   * that it is behind. It is below the 5 s after which Qdrant's clients give up.
   */
  static final Duration MAX_WAIT = CpuQuota.OWN.stretch(Duration.ofSeconds(4));

  /** Returns the result of a change once the live peers have it. Errors are not delayed. */
  <T> CompletionStage<T> after(CompletionStage<T> change, @Nullable Duration timeout) {
    return change.thenCompose(result -> await(timeout).thenApply(_ -> result));
  }

  /** Waits until the live peers have this peer's catalog, for at most the request's timeout. */
  CompletionStage<Void> await(@Nullable Duration timeout) {
    var limit = timeout == null || timeout.compareTo(MAX_WAIT) > 0 ? MAX_WAIT : timeout;
    long index = catalog.state().index();
    return peers
        .awaitCatalog(index, limit)
        .exceptionally(_ -> {
          LOG.warn(
              "A live peer has not applied the committed metadata change {} within {} ms",
              index,
              limit.toMillis());
          return null;
        });
  }
}
