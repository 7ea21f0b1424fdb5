package io.sampo.storage.journal;

import com.typesafe.config.ConfigFactory;
import io.sampo.storage.io.StorageException;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;

/**
 * The Pekko extension through which the node accesses its WAL: startup, statistics and retained
 * events, including deleted ones.
 */
public final class JournalExtension implements Extension {
  public static final Id ID = new Id();

  /** The configuration path of the journal plug-in. */
  public static final String PLUGIN = "sampo.journal";

  private final JournalListeners listeners = new JournalListeners();
  private final CompletableFuture<Journal> started = new CompletableFuture<>();
  private final ExtendedActorSystem system;
  private volatile ToLongFunction<String> holds = HistoryHolds.NONE.sinceMillis();

  private JournalExtension(ExtendedActorSystem system) {
    this.system = system;
  }

  /** Returns the extension of this system, without starting the journal. */
  public static JournalExtension get(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /** Adds a listener for the WAL's future commits, fsyncs and retained size. */
  public void listen(JournalListener listener) {
    listeners.add(listener);
  }

  /**
   * Retains deleted events for readers of changes, within {@code changes-bytes}.
   *
   * @param sinceMillis returns the time from which a persistence id's events are needed, or {@link
   *     Long#MAX_VALUE} if none is. It must not block.
   */
  public void hold(ToLongFunction<String> sinceMillis) {
    holds = sinceMillis;
  }

  long neededSinceMillis(String persistenceId) {
    return holds.applyAsLong(persistenceId);
  }

  /** Returns false until the WAL is recovered. A node without replicas does not open it. */
  public boolean isStarted() {
    return started.isDone();
  }

  JournalListener listeners() {
    return listeners;
  }

  /**
   * Starts the {@code sampo.journal} plug-in unless it is already running.
   *
   * @return a stage that completes after recovery, or fails with a {@link
   *     io.sampo.storage.io.StorageException} that locates the corruption
   */
  public static CompletionStage<Void> start(ClassicActorSystemProvider system) {
    Persistence.get(system).journalFor(PLUGIN, ConfigFactory.empty());
    return get(system).started.thenAccept(_ -> {}).minimalCompletionStage();
  }

  /**
   * Reads an inclusive range of retained events, deleted or live, in order and on the calling
   * thread. Other operations continue meanwhile; events appended during the call may or may not be
   * included.
   *
   * @throws StorageException if an event is corrupt, or the log failed to start or is closed
   * @throws IllegalStateException if the log has not started yet, or an event cannot be
   *     deserialized
   * @throws java.io.IOException if a segment cannot be read
   * @throws Exception if the sink throws
   */
  public WalHistoryReadResult history(
      String persistenceId,
      long fromSequenceNumber,
      long toSequenceNumber,
      RetainedWalEventConsumer sink)
      throws Exception {
    var serialization = SerializationExtension.get(system);
    return journal()
        .history(
            persistenceId,
            fromSequenceNumber,
            toSequenceNumber,
            (number, meta, body) ->
                sink.event(number, deserialized(serialization, persistenceId, number, meta, body)));
  }

  private static Object deserialized(
      Serialization serialization,
      String pid,
      long number,
      EventSerializationMetadata meta,
      ByteBuffer body) {
    try {
      return serialization.deserializeByteBuffer(
          body, meta.serializerId(), meta.serializerManifest());
    } catch (NotSerializableException e) {
      throw new IllegalStateException(
          "event %d of %s cannot be deserialized".formatted(number, pid), e);
    }
  }

  /**
   * Returns the lowest sequence number from which the WAL holds this replica's events without gaps.
   * If it holds none, returns the next number to be written. Eviction may raise the result at any
   * time.
   *
   * @throws StorageException if the log failed to start
   * @throws IllegalStateException if the log has not started yet
   */
  public long firstRetained(String persistenceId) {
    return journal().firstRetained(persistenceId);
  }

  /** Returns the highest sequence number that the replica has logged so far, or 0. */
  public long lastLogged(String persistenceId) {
    return journal().lastLogged(persistenceId);
  }

  private Journal journal() {
    try {
      var journal = started.getNow(null);
      if (journal == null) {
        throw new IllegalStateException("the replica log has not started yet");
      }
      return journal;
    } catch (CompletionException e) {
      throw e.getCause() instanceof StorageException failure ? failure : e;
    }
  }

  void succeeded(Journal journal) {
    started.complete(journal);
  }

  void failed(Throwable failure) {
    started.completeExceptionally(failure);
  }

  /** The key under which Pekko creates and looks up the WAL's actor system extension. */
  public static final class Id extends AbstractExtensionId<JournalExtension>
      implements ExtensionIdProvider {
    private Id() {}

    @Override
    public JournalExtension createExtension(ExtendedActorSystem system) {
      return new JournalExtension(system);
    }

    @Override
    public Id lookup() {
      return ID;
    }

    @Override
    public JournalExtension get(ActorSystem system) {
      return super.get(system);
    }
  }
}
