package io.sampo.shard.actor;

import io.sampo.shard.handle.ReplicaReads;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.residency.ResidentEngine;
import io.sampo.storage.shard.LocalShardReader;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Gives out views of a local replica, on the caller's thread. */
record LocalReplicaReads(
    ReplicaId id,
    LocalReplicaStatus status,
    ResidentEngine engine,
    ReadPolicy policy,
    ReplicaListener listener)
    implements ReplicaReads {

  @Override
  public Optional<LocalShardReader> view() {
    touch();
    status.markNeeded();
    return status.servesReads() && !engine.isDamaged() && policy.readable().test(id)
        ? Optional.of(policy.clientView().apply(id, hideExpired(data())))
        : Optional.empty();
  }

  @Override
  public void touch() {
    listener.used();
    engine.touch();
  }

  @Override
  public CompletionStage<Void> arrival() {
    return status.arrival();
  }

  @Override
  public LocalShardReader data() {
    return engine.reader();
  }

  @Override
  public LocalShardReader hideExpired(LocalShardReader view) {
    return policy.expiry().apply(id).map(view::withoutExpired).orElse(view);
  }

  @Override
  public void ifResident(Consumer<LocalShardReader> work) {
    if (status.isOpen()) {
      engine.ifOpen(view -> work.accept(hideExpired(view)));
    }
  }
}
