package io.sampo.cluster.backup.restore;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/** The requests to other peers that drive a restore. Thread-safe and non-blocking. */
public interface RestoreClient {
  /** Has a peer run the step that began at catalog index {@code since}, and commit the next. */
  CompletionStage<?> runStep(PeerId peer, UUID collection, long since);

  /** Finds a live peer that can read the source. */
  CompletionStage<Optional<PeerId>> findPeerWith(RestoreEntry.Source source);

  CompletionStage<Boolean> commit(CatalogCommand command);

  ClusterMembershipView members();
}
