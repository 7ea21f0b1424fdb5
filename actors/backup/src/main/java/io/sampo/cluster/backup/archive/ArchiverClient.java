package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.runtime.ClusterClock;
import io.sampo.runtime.Futures;
import io.sampo.storage.schema.CollectionDiff;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests to a collection's archiver from any peer. As an interceptor of metadata commands, it
 * has the last writes archived before a deletion, announces changes of the definition, and waits
 * for the first base after archiving is switched on.
 */
public record ArchiverClient(
    Catalog catalog,
    ClusterClock clock,
    RunningArchivers archivers,
    MetadataCommandClient commands,
    PeerTasks peers,
    Executor tasks)
    implements MetadataCommandClient.Interceptor {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiverClient.class);

  /** How long a deletion or a shutdown waits for the last chunk. */
  static final Duration LAST_CHUNK_TIMEOUT = Duration.ofSeconds(5);

  /** How long the request that switches archiving on waits for the first base. */
  private static final Duration FIRST_BASE_TIMEOUT = Duration.ofSeconds(3);

  /**
   * How long a command waits for its announcement. It is short, because without a Raft leader the
   * command itself waits and fails anyway.
   */
  private static final Duration ANNOUNCEMENT_TIMEOUT = Duration.ofSeconds(2);

  /** How long a request that has found damage waits for the inspection that records it. */
  private static final Duration INSPECTION_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration BASE_POLL = Duration.ofMillis(20);

  /** Sends a metadata command, and waits for the archiver where that is needed. */
  @Override
  public CompletionStage<Boolean> around(
      CatalogCommand command, Supplier<CompletionStage<Boolean>> send) {
    if (command instanceof CatalogCommand.DeleteCollection(var name, _)) {
      return flushBefore(name, send);
    }
    if (command instanceof CatalogCommand.DropShardKey(var name, _, _)) {
      return flushBefore(name, send);
    }
    if (command instanceof CatalogCommand.CreateCollection create) {
      return awaitBaseAfter(create.name(), send);
    }
    if (command instanceof CatalogCommand.UpdateCollection(var name, var diff)) {
      return awaitBaseAfter(name, () -> announceBefore(name, isUserMetadata(diff), send));
    }
    return command.schemaTarget().map(name -> announceBefore(name, false, send)).orElseGet(send);
  }

  private static boolean isUserMetadata(CollectionDiff diff) {
    var metadata = diff.metadata();
    return metadata != null
        && diff.equals(CollectionDiff.ofMetadata(metadata))
        && metadata.keySet().stream().noneMatch(key -> key.startsWith("sampo_"));
  }

  /**
   * Announces a change of an archived collection, and then sends it. The archiver dates the change
   * by its announcement, because it may learn of the change much later.
   */
  private CompletionStage<Boolean> announceBefore(
      String name, boolean isMetadata, Supplier<CompletionStage<Boolean>> send) {
    var entry = archived(name).orElse(null);
    if (entry == null) {
      return send.get();
    }
    // Add a millisecond, because a moment that a client has noted just before the request may have
    // the same time.
    var announcement =
        ArchiveClaims.announce(catalog.state(), entry.uuid(), clock.millis() + 1, isMetadata);
    return commands
        .execute(announcement, ANNOUNCEMENT_TIMEOUT)
        .exceptionally(_ -> false)
        .thenCompose(_ -> send.get());
  }

  /**
   * Has the archiver inspect its chains now. Never fails, because the archiver inspects them within
   * the hour anyway.
   */
  CompletableFuture<Boolean> inspect(UUID collection) {
    var request = new ArchiveCalls.OfCollection(collection);
    return ask(collection, ArchiveCalls.INSPECT, request, INSPECTION_TIMEOUT)
        .exceptionally(_ -> false);
  }

  /** Calls a collection's archiver. Yields false if it has none that can be asked. */
  private <Q> CompletableFuture<Boolean> ask(
      UUID collection, PeerCall<Q, Boolean> call, Q request, Duration limit) {
    return archivers
        .archiverOf(collection)
        .filter(peers::canAsk)
        .map(peer -> peers.scheduler().within(limit, peers.ask(peer, call, request)))
        .orElseGet(() -> CompletableFuture.completedFuture(false));
  }

  private Optional<CollectionEntry> archived(String name) {
    return catalog.state().resolve(name).filter(ArchiveClaims::isArchived);
  }

  /**
   * Has the last writes archived, and then sends a deletion. The feed cannot read the writes to a
   * collection or shard key once that is deleted.
   */
  private CompletionStage<Boolean> flushBefore(
      String name, Supplier<CompletionStage<Boolean>> send) {
    return archived(name)
        .<CompletionStage<Boolean>>map(
            entry -> flush(entry, clock.millis(), LAST_CHUNK_TIMEOUT).thenCompose(_ -> send.get()))
        .orElseGet(send);
  }

  /**
   * Sends a command and, if that switches archiving on, waits for the first base. The client
   * expects that its next writes can be restored.
   */
  private CompletionStage<Boolean> awaitBaseAfter(
      String name, Supplier<CompletionStage<Boolean>> send) {
    if (archived(name).isPresent()) {
      return send.get();
    }
    return send.get()
        .thenCompose(result ->
            archived(name)
                .map(entry ->
                    CompletableFuture.supplyAsync(() -> awaitBase(entry.uuid()), tasks)
                        .handle((_, _) -> result))
                .orElseGet(() -> CompletableFuture.completedFuture(result)));
  }

  /**
   * Waits for the first base, and returns false after {@link #FIRST_BASE_TIMEOUT}. That of a large
   * collection takes too long to wait for.
   */
  private boolean awaitBase(UUID collection) {
    var request = new ArchiveCalls.OfCollection(collection);
    BooleanSupplier hasBase =
        () -> ask(collection, ArchiveCalls.HAS_BASE, request, FIRST_BASE_TIMEOUT).join();
    return peers.scheduler().pollUntil(FIRST_BASE_TIMEOUT, BASE_POLL, hasBase);
  }

  /**
   * Has the archiver store the writes up to a time. Never fails: without that flush, the range just
   * ends earlier.
   */
  CompletableFuture<Boolean> flush(CollectionEntry entry, long untilMillis, Duration limit) {
    var request = new ArchiveCalls.Flush(entry.uuid(), untilMillis);
    return ask(entry.uuid(), ArchiveCalls.FLUSH, request, limit)
        .exceptionally(failure -> {
          LOG.warn(
              "Cannot archive the last writes to collection {}: {}",
              entry.name(),
              Futures.cause(failure).toString());
          return false;
        });
  }
}
