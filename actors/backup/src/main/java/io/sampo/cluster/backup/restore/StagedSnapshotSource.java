package io.sampo.cluster.backup.restore;

import io.sampo.cluster.control.catalog.RestoreEntry;
import java.util.List;
import java.util.Map;

/** A snapshot in {@link StagedSnapshots}, which has recorded what is to be restored from it. */
interface StagedSnapshotSource extends RestoreSource {
  StagedSnapshots.Contents contents();

  @Override
  default RestoreEntry.Source origin() {
    return new RestoreEntry.Source.Snapshot();
  }

  @Override
  default List<RestorePlan> plans() {
    return contents().plans();
  }

  @Override
  default Map<String, String> aliases() {
    return contents().aliases();
  }

  @Override
  default Retention retention() {
    return contents().retention();
  }
}
