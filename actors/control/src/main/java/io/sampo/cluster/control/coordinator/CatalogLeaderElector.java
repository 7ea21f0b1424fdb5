package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.LeaderElector;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Elects the leaders of shards through the coordinator. Thread-safe. */
public record CatalogLeaderElector(MetadataCommandClient commands) implements LeaderElector {
  @Override
  public CompletionStage<Boolean> claim(
      ReplicaId replica, PeerId peer, long epoch, Duration limit) {
    return commands.execute(
        new CatalogCommand.ClaimLeadership(replica.collection(), replica.shard(), peer, epoch),
        limit);
  }
}
