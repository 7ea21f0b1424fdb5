package io.sampo.cluster.control.journal;

import java.util.Optional;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/**
 * The coordinator's Pekko snapshot store, backed by the replicated state. Loading a snapshot makes
 * the coordinator the journal's only writer and fences all others. It then returns the latest
 * state.
 */
public final class RaftSnapshotStore extends SnapshotStore {
  private final RaftJournalExtension access = RaftJournalExtension.of(context().system());

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return FutureConverters.asScala(
        access
            .acquire()
            .thenApply(acquired -> {
              var state = access.state();
              return acquired.sequence() == 0
                  ? Optional.empty()
                  : Optional.of(
                      new SelectedSnapshot(
                          new SnapshotMetadata(persistenceId, acquired.sequence(), 0),
                          state.catalog()));
            }));
  }

  /** Does nothing, because Raft already replicates and persists the state. */
  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    return done();
  }

  @Override
  public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
    return done();
  }

  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    return done();
  }

  private static Future<Void> done() {
    return org.apache.pekko.dispatch.Futures.successful(null);
  }
}
