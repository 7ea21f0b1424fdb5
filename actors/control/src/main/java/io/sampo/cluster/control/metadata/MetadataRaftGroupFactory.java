package io.sampo.cluster.control.metadata;

import io.sampo.cluster.raft.MicroRaftGroup;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftGroupDependencies;
import io.sampo.cluster.raft.RaftListener;
import io.sampo.cluster.raft.RaftSettings;
import io.sampo.cluster.raft.RaftStartMode;
import io.sampo.cluster.raft.RaftThread;
import io.sampo.cluster.raft.RaftTransport;
import io.sampo.storage.keyvalue.LevelDbStore;
import java.nio.file.Path;
import java.util.Random;

/** Starts this node's member of the metadata Raft group. */
public final class MetadataRaftGroupFactory {
  private MetadataRaftGroupFactory() {}

  public static RaftGroup start(
      Path folder,
      RaftStartMode start,
      RaftSettings settings,
      RaftTransport transport,
      ClusterStateHolder metadata,
      RaftListener listener) {
    return MicroRaftGroup.start(
        start,
        settings,
        new RaftGroupDependencies(
            () -> LevelDbStore.open(folder),
            store -> new MetadataStateMachine(store, metadata),
            transport,
            RaftThread.named("sampo-raft"),
            new Random(start.self().value()),
            listener));
  }
}
