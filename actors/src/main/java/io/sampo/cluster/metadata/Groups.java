package io.sampo.cluster.metadata;

import io.sampo.cluster.consensus.MicroRaftGroup;
import io.sampo.cluster.consensus.RaftEnvironment;
import io.sampo.cluster.consensus.RaftGroup;
import io.sampo.cluster.consensus.RaftListener;
import io.sampo.cluster.consensus.RaftSettings;
import io.sampo.cluster.consensus.RaftStart;
import io.sampo.cluster.consensus.RaftThread;
import io.sampo.cluster.consensus.RaftTransport;
import io.sampo.storage.keyvalue.LevelStore;
import java.nio.file.Path;
import java.util.Random;

/** Starts this node's member of the metadata Raft group. */
public final class Groups {
  private Groups() {}

  public static RaftGroup start(
      Path folder,
      RaftStart start,
      RaftSettings settings,
      RaftTransport transport,
      Metadata metadata,
      RaftListener listener) {
    return MicroRaftGroup.start(
        start,
        settings,
        new RaftEnvironment(
            () -> LevelStore.open(folder),
            store -> new MetadataState(store, metadata),
            transport,
            RaftThread.named("sampo-raft"),
            new Random(start.self().value()),
            listener));
  }
}
