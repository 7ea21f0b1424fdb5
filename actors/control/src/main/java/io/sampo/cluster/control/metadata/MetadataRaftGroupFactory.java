package io.sampo.cluster.control.metadata;

import io.sampo.cluster.raft.MicroRaftGroup;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftGroupDependencies;
import io.sampo.cluster.raft.RaftListener;
import io.sampo.cluster.raft.RaftSettings;
import io.sampo.cluster.raft.RaftStartMode;
import io.sampo.cluster.raft.RaftThread;
import io.sampo.cluster.raft.RaftTransport;
import io.sampo.storage.keyvalue.KeyValueStore;
import java.security.SecureRandom;
import java.util.Random;
import java.util.function.Supplier;

/** Starts this node's member of the metadata Raft group. */
public final class MetadataRaftGroupFactory {
  private MetadataRaftGroupFactory() {}

  public static RaftGroup start(
      Supplier<KeyValueStore> openStore,
      RaftStartMode start,
      RaftSettings settings,
      RaftTransport transport,
      ClusterStateHolder metadata,
      RaftListener listener) {
    return MicroRaftGroup.start(
        start,
        settings,
        new RaftGroupDependencies(
            openStore,
            store -> new MetadataStateMachine(store, metadata),
            transport,
            RaftThread.named("sampo-raft"),
            new Random(start.self().value()),
            new SecureRandom()::nextLong,
            listener));
  }
}
