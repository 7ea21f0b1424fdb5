package io.sampo.cluster.control.journal;

import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.RaftApplyResult;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.jspecify.annotations.Nullable;

/**
 * A Pekko extension that gives the journal and snapshot plug-ins the Raft client and the
 * coordinator's fencing token.
 */
public final class RaftJournalExtension implements Extension {
  /**
   * The timeout of a journal write. It is longer than a Raft election and shorter than the timeout
   * of Pekko's circuit breaker.
   */
  private static final Duration LIMIT = Duration.ofSeconds(6);

  /**
   * The number of fencing rejections after which the coordinator takes over the journal by force.
   * Attempts are about a second apart. A coordinator that has really been replaced stops within
   * three seconds, so it does not reach this limit.
   */
  private static final int MAX_FENCED_ATTEMPTS = 8;

  private volatile @Nullable Connection connection;
  private volatile @Nullable Long held;
  private volatile int rejections;

  private record Connection(RaftProposalClient log, ClusterStateHolder metadata, UUID self) {}

  private static final class Id extends AbstractExtensionId<RaftJournalExtension> {
    private static final Id INSTANCE = new Id();

    @Override
    public RaftJournalExtension createExtension(ExtendedActorSystem system) {
      return new RaftJournalExtension();
    }
  }

  public static RaftJournalExtension of(ClassicActorSystemProvider system) {
    return Id.INSTANCE.get(system);
  }

  /**
   * Connects the Pekko Persistence plug-ins to the Raft log. Call before the coordinator starts.
   *
   * @param self a unique id of this actor system
   */
  public void connect(RaftProposalClient log, ClusterStateHolder metadata, UUID self) {
    connection = new Connection(log, metadata, self);
  }

  /**
   * Clears the remembered fencing token. The coordinator's next attempt to become the journal's
   * writer then succeeds regardless of the current writer. Called for a newly elected coordinator,
   * but not for one that restarts after a failure.
   */
  public void forget() {
    held = null;
    rejections = 0;
  }

  /** Makes this coordinator the journal's only writer and waits until all entries are applied. */
  CompletionStage<RaftApplyResult.Acquired> acquire() {
    return log()
        .submit(new RaftLogOperation.Acquire(held, connected().self()), LIMIT)
        .thenCompose(logged ->
            switch (logged.response()) {
              case RaftApplyResult.Acquired acquired -> {
                held = acquired.fencingToken();
                rejections = 0;
                yield log().awaitApplied(logged.index(), LIMIT).thenApply(_ -> acquired);
              }
              case RaftApplyResult.Fenced(var fencingToken) -> {
                rejected();
                yield CompletableFuture.failedFuture(
                    new IllegalStateException("the journal was taken over, epoch " + fencingToken));
              }
              case RaftApplyResult.Done _, RaftApplyResult.Conflict _ ->
                  CompletableFuture.failedFuture(
                      new IllegalStateException("no answer to an acquisition: " + logged));
            });
  }

  /**
   * Records that this coordinator was rejected as the journal's writer because its fencing token is
   * outdated. After enough rejections it may take over by force. This is safe because a coordinator
   * that was really replaced is stopped before then.
   */
  private synchronized void rejected() {
    if (++rejections >= MAX_FENCED_ATTEMPTS) {
      forget();
    }
  }

  /** Waits until this peer has applied a removal, so that {@link #state} shows it from then on. */
  CompletionStage<RaftProposalClient.Logged> append(RaftLogOperation.Append append) {
    var committed = log().submit(append, LIMIT);
    return append.events().noneMatch(RaftJournalExtension::isRemoval)
        ? committed
        : committed.thenCompose(
            logged -> log().awaitApplied(logged.index(), LIMIT).thenApply(_ -> logged));
  }

  private static boolean isRemoval(CatalogEvent event) {
    return event instanceof CatalogEvent.PeerRemovalStarted
        || event instanceof CatalogEvent.PeerReplaced
        || event instanceof CatalogEvent.PeerRemoved;
  }

  /** Returns this peer's cluster state, which has all removals that the coordinator knows. */
  public ClusterState state() {
    return connected().metadata().state();
  }

  long fencingToken() {
    var fencingToken = held;
    if (fencingToken == null) {
      throw new IllegalStateException("the journal was not acquired");
    }
    return fencingToken;
  }

  private RaftProposalClient log() {
    return connected().log();
  }

  private Connection connected() {
    var known = connection;
    if (known == null) {
      throw new IllegalStateException("the journal is not connected to a log");
    }
    return known;
  }
}
