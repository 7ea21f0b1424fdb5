package io.sampo.storage.journal;

import com.typesafe.config.Config;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;

/**
 * The Pekko Persistence journal plug-in: one WAL for all persistence ids of a node, configured in
 * {@code sampo.journal}. Pekko instantiates it; other code uses {@link JournalExtension}.
 *
 * <p>If recovery fails, every request fails with the reason, so that persistent actors fail
 * immediately rather than by timeout. The next replay tries it again.
 */
public final class ReplicaJournal extends AsyncWriteJournal {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaJournal.class);

  private final ExtendedActorSystem system;
  private final Serialization serialization;
  private final JournalExtension log;
  private final JournalSettings settings;
  private final long heldBytes;
  private volatile CompletableFuture<Journal> started;
  private final ExecutorService replays;

  /** Recovers the log; called by Pekko on the plug-in's own thread. */
  public ReplicaJournal(Config config) {
    this.system = (ExtendedActorSystem) context().system();
    this.serialization = SerializationExtension.get(system);
    this.log = JournalExtension.get(system);
    try {
      this.settings = JournalSettings.read(config);
    } catch (RuntimeException e) {
      log.failed(e);
      throw e;
    }
    this.replays =
        Executors.newFixedThreadPool(
            settings.replayThreads(),
            Thread.ofPlatform().name("replica-log-replay-", 0).daemon(true).factory());
    this.heldBytes = config.getBytes("changes-bytes");
    this.started = open();
  }

  private CompletableFuture<Journal> open() {
    try {
      return log.open(settings, heldBytes);
    } catch (StorageException e) {
      LOG.error("failed to open the WAL: {}", e.getMessage());
      log.failed(e);
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void postStop() throws Exception {
    replays.shutdownNow();
    if (!started.isCompletedExceptionally()) {
      started.join().close();
    }
    super.postStop();
  }

  private <T> Future<T> with(Function<Journal, CompletableFuture<T>> call) {
    return FutureConverters.asScala(
        started.isCompletedExceptionally()
            ? CompletableFuture.<T>failedFuture(started.exceptionNow())
            : call.apply(started.join()));
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(
      Iterable<AtomicWrite> messages) {
    long now = System.currentTimeMillis();
    var atomicWrites = new ArrayList<List<WalSerializableEvent>>();
    for (AtomicWrite message : messages) {
      atomicWrites.add(
          CollectionConverters.asJava(message.payload()).stream()
              .<WalSerializableEvent>map(
                  event -> new PersistentEvent(system, serialization, event, now))
              .toList());
    }
    return with(journal ->
        journal
            .append(atomicWrites)
            .thenApply(outcomes -> (Iterable<Optional<Exception>>) outcomes));
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    return with(journal -> journal.deleteTo(persistenceId, toSequenceNr));
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    if (started.isCompletedExceptionally()) {
      started = open();
    }
    return with(journal -> journal.highest(persistenceId));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long max,
      Consumer<PersistentRepr> replayCallback) {
    return with(journal -> {
      var done = new CompletableFuture<Void>();
      replays.execute(() -> {
        try {
          journal.replay(
              persistenceId,
              fromSequenceNr,
              toSequenceNr,
              max,
              sinkOf(persistenceId, replayCallback));
          done.complete(null);
        } catch (Exception | Error e) {
          done.completeExceptionally(e);
        }
      });
      return done;
    });
  }

  private ReplayEventSink sinkOf(String persistenceId, Consumer<PersistentRepr> actor) {
    return new ReplayEventSink() {
      @Override
      public void event(long number, EventSerializationMetadata meta, ByteBuffer body) {
        actor.accept(messageOf(persistenceId, number, meta, body));
      }

      @Override
      public void lost(long number, StorageFailure.Corrupt damage) {
        var lost = new ReplayedEvent.Lost(number, damage);
        actor.accept(
            PersistentRepr.apply(lost, number, persistenceId, "", false, ActorRef.noSender(), ""));
      }
    };
  }

  private PersistentRepr messageOf(
      String persistenceId, long sequenceNumber, EventSerializationMetadata meta, ByteBuffer body) {
    var event =
        new ReplayedEvent(() ->
            serialization.deserializeByteBuffer(
                body, meta.serializerId(), meta.serializerManifest()));
    var serializer = serialization.serializerByIdentity().get(meta.serializerId());
    return PersistentRepr.apply(
            serializer.exists(ReplayedEvent.Deferring.class::isInstance) ? event : event.decode(),
            sequenceNumber,
            persistenceId,
            meta.eventManifest(),
            false,
            ActorRef.noSender(),
            meta.writerUuid())
        .withTimestamp(meta.timestampMillis());
  }
}
