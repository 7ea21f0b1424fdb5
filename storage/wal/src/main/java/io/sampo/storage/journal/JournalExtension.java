package io.sampo.storage.journal;

import com.typesafe.config.ConfigFactory;
import io.sampo.storage.io.ScrubCursor;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.commons.io.function.Uncheck;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.serialization.SerializationExtension;

/**
 * The Pekko extension through which the node accesses its WAL: startup, statistics and retained
 * events, including deleted ones.
 */
public final class JournalExtension implements Extension {
  /** The configuration path of the journal plug-in. */
  public static final String PLUGIN = "sampo.journal";

  private static final Id ID = new Id();

  /** Pekko passes no arguments to an extension, but creates it on the thread that first asks. */
  private static final ScopedValue<JournalExtension> INSTALLING = ScopedValue.newInstance();

  private final ExtendedActorSystem system;
  private final ToLongFunction<String> holds;
  private final JournalListener listener;
  private final WalOwner owner;
  private volatile CompletableFuture<Journal> started = new CompletableFuture<>();

  private JournalExtension(
      ExtendedActorSystem system,
      ToLongFunction<String> holds,
      JournalListener listener,
      WalOwner owner) {
    this.system = system;
    this.holds = holds;
    this.listener = listener;
    this.owner = owner;
  }

  /**
   * Adds the extension to an actor system, once. The plug-in does not open the WAL without it.
   *
   * @param holds returns the time in milliseconds from which readers of changes need a persistence
   *     id's events, or {@link Long#MAX_VALUE} if none does. Those are retained within {@code
   *     changes-bytes}. It must not block.
   */
  public static void install(
      ClassicActorSystemProvider system,
      ToLongFunction<String> holds,
      JournalListener listener,
      WalOwner owner) {
    var log =
        new JournalExtension((ExtendedActorSystem) system.classicSystem(), holds, listener, owner);
    if (!ScopedValue.where(INSTALLING, log).call(() -> ID.get(system)).equals(log)) {
      throw new IllegalStateException("the replica log is already installed");
    }
  }

  /** Returns the installed extension, without starting the journal. */
  public static JournalExtension get(ClassicActorSystemProvider system) {
    if (!system.classicSystem().hasExtension(ID)) {
      throw new IllegalStateException("the replica log is not installed");
    }
    return ID.get(system);
  }

  ToLongFunction<String> holds() {
    return holds;
  }

  /** Returns false until the WAL is recovered. A node without replicas does not open it. */
  public boolean isStarted() {
    return started.isDone();
  }

  /**
   * Starts the {@code sampo.journal} plug-in unless it is already running.
   *
   * @return a stage that completes after recovery, or fails with a {@link
   *     io.sampo.storage.io.StorageException} if the WAL cannot be used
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
   * @param sink returns false to stop reading
   * @throws StorageException if the log failed to start or is closed, or a segment cannot be opened
   * @throws IllegalStateException if the log has not started yet, or an event cannot be
   *     deserialized
   */
  public WalHistoryReadResult history(
      String persistenceId, long from, long to, Predicate<Object> sink) {
    WalEventReader.HistorySink decoding =
        (number, meta, body) -> sink.test(deserialize(persistenceId, number, meta, body));
    return journal().history(persistenceId, from, to, decoding);
  }

  /**
   * Reads the undeleted events after a sequence number for a salvage, and leaves out the lost ones.
   * It throws what {@link #history} does.
   */
  public void readIntact(String persistenceId, long afterSequenceNumber, Consumer<Object> sink) {
    var intact =
        new ReplayEventSink() {
          @Override
          public void event(long number, EventSerializationMetadata meta, ByteBuffer body) {
            sink.accept(deserialize(persistenceId, number, meta, body));
          }

          @Override
          public void lost(long number, StorageFailure.Corrupt damage) {}
        };
    journal()
        .replay(persistenceId, afterSequenceNumber + 1, Long.MAX_VALUE, Long.MAX_VALUE, intact);
  }

  /** Returns the lowest sequence number that the replica has not truncated. */
  public long firstLive(String persistenceId) {
    return journal().firstLive(persistenceId);
  }

  /** Starts removing the history from before a time, unless readers of changes need it. */
  public void expireHistory(long beforeMillis) {
    if (isStarted()) {
      journal().expireHistory(beforeMillis);
    }
  }

  /** Verifies the WAL on the device, and acts on any damage. Blocks. */
  public void scrub(ScrubCursor cursor) {
    Uncheck.run(() -> journal().scrub(cursor));
  }

  private Object deserialize(
      String pid, long number, EventSerializationMetadata meta, ByteBuffer body) {
    try {
      return SerializationExtension.get(system)
          .deserializeByteBuffer(body, meta.serializerId(), meta.serializerManifest());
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

  /** Returns the persistence ids that have live or retained events. */
  public List<String> retainedIds() {
    return journal().retainedIds();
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

  /** Recovers the WAL, which retains up to {@code heldBytes} for readers of changes. Blocks. */
  CompletableFuture<Journal> open(JournalSettings settings, long heldBytes) {
    var journal =
        Journal.open(
            settings, listener, System::nanoTime, new HistoryHolds(heldBytes, holds), owner);
    started.complete(journal);
    started = CompletableFuture.completedFuture(journal); // an earlier attempt may have failed
    return started;
  }

  void failed(Throwable failure) {
    started.completeExceptionally(failure);
  }

  /** The key under which Pekko creates and looks up the WAL's actor system extension. */
  private static final class Id extends AbstractExtensionId<JournalExtension> {
    @Override
    public JournalExtension createExtension(ExtendedActorSystem system) {
      return INSTALLING.get();
    }
  }
}
