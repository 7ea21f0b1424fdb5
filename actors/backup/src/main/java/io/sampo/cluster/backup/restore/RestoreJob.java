package io.sampo.cluster.backup.restore;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.RestoreStage;
import io.sampo.cluster.control.job.CollectionJob;
import io.sampo.cluster.control.job.StagedJob;
import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.PeerUse;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.transfer.actor.TransferActor;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has each committed step of a collection's restore run, and repeats, hands over or fails it. */
public final class RestoreJob implements StagedJob<RestoreEntry> {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreJob.class);

  /** The catalog stores the error, which may quote the source. */
  private static final int MAX_ERROR_CHARS = 2_000;

  private final UUID collection;
  private final String name;
  private final RestoreClient client;
  private RestoreRetries retries = RestoreRetries.NONE;

  private RestoreJob(CollectionEntry entry, RestoreClient client) {
    this.collection = entry.uuid();
    this.name = entry.name();
    this.client = client;
  }

  /** Returns the job that runs each restore into a collection. */
  public static CollectionJob supervised(RestoreClient client) {
    return host ->
        host.staged(
            CollectionEntry::runningRestore,
            _ -> "restore",
            entry -> new RestoreJob(entry, client));
  }

  @Override
  public long since(RestoreEntry restore) {
    return restore.since();
  }

  @Override
  public Duration onNextStage(RestoreEntry restore) {
    retries = RestoreRetries.NONE;
    return Duration.ZERO;
  }

  @Override
  public CompletionStage<?> run(RestoreEntry restore, Consumer<TransferActor> transfers) {
    if (restore.stage() == RestoreStage.DISCARDING) {
      return advance(restore, restore.step(), restore.error());
    }
    var peer = restore.step().peer();
    return client.members().allows(PeerUse.WORK, peer)
        ? client.runStep(peer, collection, restore.since())
        : handOver(restore);
  }

  /** Moves the step away from a peer that is down, if another one has the source. */
  private CompletionStage<Boolean> handOver(RestoreEntry now) {
    var peer = now.step().peer();
    var error =
        client.members().known().contains(peer)
            ? new Rejection.ShardUnavailable(
                "peer " + peer + ", which has the files to restore, is down")
            : new Rejection.NotFound(
                "The files to restore were on peer " + peer + ", which was removed");
    return client
        .findPeerWith(now.job().source())
        .thenCompose(other ->
            advance(
                now, now.step().on(other.orElseThrow(() -> new RejectedException(error))), null));
  }

  @Override
  public Optional<Duration> repeatPause() {
    return Optional.of(retries.pause());
  }

  @Override
  public Reaction onFailure(RestoreEntry restore, Throwable cause) {
    if (restore.stage() == RestoreStage.DISCARDING) {
      return new Reaction.Retry(retries.pause());
    }
    var error = errorOf(cause);
    var members = client.members();
    var next = retries.after(error, members.allowing(PeerUse.WORK).size() < members.known().size());
    retries = next.orElse(retries);
    var step = restore.step();
    if (next.isEmpty()) {
      LOG.warn(
          "The restore of collection {} has failed in stage {}: {}",
          name,
          step.stage().label(),
          error.text());
      // The step runs again only if the failure cannot be committed.
      return new Reaction.Leave(
          advance(restore, step.at(RestoreStage.FAILED, step.done()), error)
              .exceptionally(_ -> false));
    }
    if (!error.equals(restore.error())) {
      LOG.warn(
          "The restore of collection {} repeats a step in stage {}: {}",
          name,
          step.stage().label(),
          error.text());
      var _ = advance(restore, step, error);
    }
    return new Reaction.Retry(retries.pause());
  }

  private CompletionStage<Boolean> advance(
      RestoreEntry from, RestoreEntry.Step next, @Nullable Rejection error) {
    return client.commit(new CatalogCommand.AdvanceRestore(collection, from.since(), next, error));
  }

  static Rejection errorOf(Throwable thrown) {
    var error = StorageException.rejectionOf(Futures.cause(thrown));
    return error.text().length() > MAX_ERROR_CHARS
        ? new Rejection.BadInput(ErrorTextTruncator.abbreviate(error.text(), MAX_ERROR_CHARS))
        : error;
  }
}
