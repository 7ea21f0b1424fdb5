package io.sampo.cluster.data.salvage;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.port.EngineFactory;
import io.sampo.shard.port.FreeDiskSpaceProvider;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The services of a peer that this package uses.
 *
 * @param hasCurrentCatalog returns true if no peer has a later catalog
 * @param scratchEngines opens a shard that is being rebuilt
 * @param executor runs tasks that block on the disk and on other peers, without a queue
 */
public record SalvageContext(
    Supplier<CatalogState> catalog,
    BooleanSupplier hasCurrentCatalog,
    PeerClient peers,
    ReplicaRegistry replicas,
    SalvageFiles files,
    ReplicaCopies copies,
    EngineFactory scratchEngines,
    FreeDiskSpaceProvider space,
    Scheduler scheduler,
    Executor executor) {
  /** A call may read a whole shard. It fails much sooner if its peer goes down. */
  static final Duration CALL_TIMEOUT = Duration.ofDays(1);

  PeerId self() {
    return peers.self();
  }

  CollectionEntry require(ReplicaId id) {
    return catalog.get().require(id);
  }

  Path folder(ReplicaId id) {
    return copies.folders().of(require(id), id.shard());
  }

  /** Returns true if the local replica stays out of service until it is repaired. */
  boolean isSetAside(ReplicaId id) {
    return replicas
        .find(id)
        .filter(found -> !found.isBlocked())
        .flatMap(ReplicaHandle::damage)
        .isPresent();
  }

  /** Returns true if the local replica is set aside, and the only one that is in sync. */
  boolean isKeeper(ReplicaId id) {
    return isSetAside(id)
        && catalog.get().holders(id, ReplicaState::isActive).toList().equals(List.of(self()));
  }

  long freeBytes() {
    return space.claim(DiskBudget.Use.BULK, 0);
  }

  /** Calls a peer, and blocks. */
  <Q, R> R ask(PeerId peer, PeerCall<Q, R> call, Q request) {
    try {
      return Futures.join(peers.ask(peer, call, request, CALL_TIMEOUT));
    } catch (CompletionException e) {
      var cause = Futures.cause(e);
      throw cause instanceof RejectedException rejected
          ? rejected
          : RejectedException.shardUnavailable(
              "peer %s has failed: %s".formatted(peer, cause.getMessage()));
    }
  }

  /** Calls all other peers, and blocks. */
  <Q, R> PeerClient.Responses<R> askOthers(PeerCall<Q, R> call, Q request) {
    return Futures.join(peers.askOthers(call, request, CALL_TIMEOUT));
  }

  /** Serves a call with work that blocks. */
  <Q, R> void serve(PeerCall<Q, R> call, Function<Q, R> work) {
    peers.serve(
        call, request -> CompletableFuture.supplyAsync(() -> work.apply(request), executor));
  }
}
