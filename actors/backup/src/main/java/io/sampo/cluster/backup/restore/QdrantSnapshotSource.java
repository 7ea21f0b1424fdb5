package io.sampo.cluster.backup.restore;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A snapshot of Qdrant. Its points are always upserted, and the replicas build their own indexes.
 */
record QdrantSnapshotSource(UUID id, StagedSnapshots.Contents contents, QdrantSnapshot snapshot)
    implements StagedSnapshotSource {
  private static final Logger LOG = LoggerFactory.getLogger(QdrantSnapshotSource.class);

  @Override
  public Optional<PeerId> stage(RestorePlan plan, int shard, List<PeerId> holders, boolean isSole) {
    return Optional.empty();
  }

  @Override
  public boolean install(
      RestorePlan plan, int shard, ReplicaId target, PeerId holder, long catalogIndex) {
    return false;
  }

  @Override
  public void write(RestorePlan plan, int shard, RestoreTarget target) {
    for (var group : snapshot.groups(plan)) {
      if (group.startsWith(shard)) {
        try {
          long points = group.write(target, plan.content());
          LOG.info(
              "Restored {} points from a Qdrant snapshot into collection {}",
              points,
              target.entry().name());
        } catch (BadSnapshotException e) {
          throw SnapshotExtractor.broken(e);
        }
      }
    }
  }

  @Override
  public void close() {
    snapshot.close();
  }
}
