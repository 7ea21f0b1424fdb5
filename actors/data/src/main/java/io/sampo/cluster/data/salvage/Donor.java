package io.sampo.cluster.data.salvage;

import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.salvage.Holes;
import io.sampo.storage.salvage.Remnant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The open remains of a shard on another peer. Methods and streams block. */
final class Donor {
  private final SalvageContext context;
  private final PeerId peer;
  private final ReplicaId id;
  private final SalvageCalls.Offer offer;
  private final SalvagePlan.Holding holding;

  Donor(SalvageContext context, PeerId peer, ReplicaId id, SalvageCalls.Offer offer) {
    this.context = context;
    this.peer = peer;
    this.id = id;
    this.offer = offer;
    holding =
        new SalvagePlan.Holding(
            Optional.ofNullable(offer.replicaState()).map(ReplicaStateCodec::versionVector),
            operations()
                .map(ReplicaEvent.OperationLogged::stamp)
                .reduce(VersionVector.NONE, VersionVector::with, VersionVector::with),
            OperationBatches.decode(offer.last()).stream()
                .map(ReplicaEvent.OperationLogged::stamp)
                .findAny());
  }

  SalvagePlan.Holding holding() {
    return holding;
  }

  Holes holes() {
    return Objects.requireNonNull(offer.holes());
  }

  List<Receipt> receipts() {
    return Optional.ofNullable(offer.replicaState())
        .map(ReplicaStateCodec::receipts)
        .orElse(List.of());
  }

  /** Reads the operations that its files lack. */
  Stream<ReplicaEvent.OperationLogged> operations() {
    return IntStream.range(0, offer.batches())
        .mapToObj(
            index -> context.ask(peer, SalvageCalls.OPERATIONS, new SalvageCalls.Part(id, index)))
        .flatMap(batch -> OperationBatches.decode(batch).stream());
  }

  /** Has the peer keep these remains in {@code salvaged/}. */
  void keep() {
    context.ask(peer, SalvageCalls.KEEP, id);
  }

  Stream<Remnant> remnants() {
    return IntStream.iterate(0, index -> index + 1)
        .mapToObj(
            index -> context.ask(peer, SalvageCalls.REMNANTS, new SalvageCalls.Part(id, index)))
        .takeWhile(page -> !page.kinds().isEmpty())
        .flatMap(SalvageCalls.Page::decode);
  }
}
