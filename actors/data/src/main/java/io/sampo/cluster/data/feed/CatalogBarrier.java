package io.sampo.cluster.data.feed;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Tells a catalog index that this peer has yet to apply from one that its cluster has lost. The
 * indexes of the other peers cannot show that: after a failover, none may have applied the last
 * commit. Blocks; thread-safe.
 */
public final class CatalogBarrier {
  /** Removes a key that never exists. The coordinator commits even that, so it is not stale. */
  private static final CatalogCommand NO_CHANGE = new CatalogCommand.SetKey("sampo/barrier", null);

  private final Catalog catalog;
  private final Supplier<CompletionStage<?>> commit;

  /** Whether the latest commit has succeeded. Guarded by {@code this}. */
  private CompletionStage<Boolean> latest = CompletableFuture.completedFuture(false);

  public CatalogBarrier(Catalog catalog, MetadataCommandClient metadata) {
    this(catalog, () -> metadata.execute(NO_CHANGE, FeedPeer.CATALOG_TIMEOUT));
  }

  /** Creates a barrier whose {@code commit} completes when the catalog has all earlier changes. */
  CatalogBarrier(Catalog catalog, Supplier<CompletionStage<?>> commit) {
    this.catalog = catalog;
    this.commit = commit;
  }

  /**
   * Waits for an index that some peer has applied. Returns false if the cluster has not committed
   * it, and throws if this peer cannot tell.
   */
  public boolean await(long index) {
    if (catalog.state().index() >= index) {
      return true;
    }
    var earlier = latest();
    if (ClusterFeed.awaitIndex(catalog, index)) {
      return true;
    }
    boolean isCurrent = FeedPeers.join(after(earlier));
    boolean isApplied = catalog.state().index() >= index;
    if (!isApplied && !isCurrent) {
      throw LocalFeed.unavailable("this peer lacks current metadata");
    }
    return isApplied;
  }

  private synchronized CompletionStage<Boolean> latest() {
    return latest;
  }

  /** Callers that have waited together share a commit, so readers cannot flood the Raft log. */
  private synchronized CompletionStage<Boolean> after(CompletionStage<Boolean> earlier) {
    if (latest.equals(earlier)) {
      latest = commit.get().handle((_, failure) -> failure == null);
    }
    return latest;
  }
}
