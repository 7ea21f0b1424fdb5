package io.sampo.cluster.control.journal;

import com.typesafe.config.Config;
import io.sampo.cluster.control.catalog.CatalogChange;
import io.sampo.cluster.control.metadata.RaftApplyResult;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;

/**
 * The coordinator's Pekko Persistence journal, backed by the Raft log. An append succeeds only if
 * the coordinator is still the journal's writer and has seen the latest sequence number. No events
 * are replayed, because {@link RaftSnapshotStore} supplies the full state when the coordinator
 * becomes the writer. A conflict or a loss of quorum is reported to Pekko as a write failure, not a
 * rejection, so that the coordinator restarts and reloads its state.
 */
public final class RaftJournal extends AsyncWriteJournal {
  private final RaftJournalExtension access = RaftJournalExtension.of(context().system());

  /** Creates the journal plug-in; Pekko calls this by reflection. */
  public RaftJournal(Config config) {}

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(
      Iterable<AtomicWrite> messages) {
    var changes = new ArrayList<CatalogChange>();
    var accepted = new ArrayList<Optional<Exception>>();
    long first = 0;
    var writer = "";
    for (var write : messages) {
      for (var event : CollectionConverters.asJava(write.payload())) {
        if (changes.isEmpty()) {
          first = event.sequenceNr();
          writer = event.writerUuid();
        }
        changes.add((CatalogChange) event.payload());
      }
      accepted.add(Optional.empty());
    }
    var append =
        new RaftLogOperation.Append(
            access.fencingToken(), UUID.fromString(writer), first - 1, changes);
    return FutureConverters.asScala(
        access.append(append).thenApply(logged -> responded(logged.response(), accepted)));
  }

  private static Iterable<Optional<Exception>> responded(
      RaftApplyResult response, List<Optional<Exception>> accepted) {
    if (response instanceof RaftApplyResult.Done) {
      return accepted;
    }
    throw new IllegalStateException("the journal was taken over: " + response);
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    return Futures.successful(null);
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    var head = access.state().journal();
    return head.fencingToken() == access.fencingToken()
        ? Futures.successful(head.sequence())
        : Futures.failed(
            new IllegalStateException("the journal was taken over, epoch " + head.fencingToken()));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long max,
      Consumer<PersistentRepr> replay) {
    return fromSequenceNr > toSequenceNr || max == 0
        ? Futures.successful(null)
        : Futures.failed(
            new IllegalStateException(
                "the journal was appended to while it was read: " + fromSequenceNr));
  }
}
