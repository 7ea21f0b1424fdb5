package io.sampo.cluster.backup.restore;

import io.sampo.storage.snapshot.BadSnapshotException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A snapshot of Qdrant. Its points are always upserted, and the replicas build their own indexes.
 */
record QdrantSnapshotSource(RestoreSource.Outline outline, QdrantSnapshot snapshot)
    implements RestoreSource {
  private static final Logger LOG = LoggerFactory.getLogger(QdrantSnapshotSource.class);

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
          throw StagedSnapshots.broken(e);
        }
      }
    }
  }

  @Override
  public void close() {
    snapshot.close();
  }
}
