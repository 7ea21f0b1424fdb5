package io.sampo.cluster.data.salvage;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.OperationCodec;
import io.sampo.storage.salvage.Holes;
import io.sampo.storage.salvage.Remnant;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls between the peers of a salvage. The field names are part of the peer protocol. */
public final class SalvageCalls {
  private static final ObjectMapper JSON = CatalogCodec.newMapper();

  /** Has the keeper run a salvage. */
  static final PeerCall<Order, Outcome> RUN = call("run", Order.class, Outcome.class);

  /** Has a peer open its remains of a shard, in place of any that are open. */
  static final PeerCall<Inquiry, Offer> OPEN = call("open", Inquiry.class, Offer.class);

  /** Reads the next page of remnants, or the first. An empty one is the last. */
  static final PeerCall<Part, Page> REMNANTS = call("remnants", Part.class, Page.class);

  /** Reads one of the {@link OperationBatches}. */
  static final PeerCall<Part, byte[]> OPERATIONS = call("operations", Part.class, byte[].class);

  /** Has a peer keep its open remains for the operator. */
  static final PeerCall<ReplicaId, Boolean> KEEP = call("keep", ReplicaId.class, Boolean.class);

  static final PeerCall<ReplicaId, Boolean> CLOSE = call("close", ReplicaId.class, Boolean.class);

  /** Has an in-sync replica verify its files. Returns their replica state, or fails. */
  static final PeerCall<ReplicaId, byte[]> VERIFY = call("verify", ReplicaId.class, byte[].class);

  record Order(ReplicaId id, boolean dryRun, boolean keepUncertain) {}

  /** See {@link io.sampo.cluster.api.cluster.SalvageApi.SalvageReport}. */
  record Outcome(
      long points,
      long lostPoints,
      List<String> lostIds,
      @Nullable Long unnamedPoints,
      long uncertainPoints,
      List<String> uncertainIds,
      @Nullable Long lostWalRecords,
      @Nullable String keptIn) {
    /** Returns the outcome for files that may lack points of which they have no trace. */
    Outcome withUnknownLoss() {
      return new Outcome(
          points, lostPoints, lostIds, null, uncertainPoints, uncertainIds, lostWalRecords, keptIn);
    }

    boolean losesNothing() {
      return lostPoints + uncertainPoints == 0
          && Objects.equals(unnamedPoints, 0L)
          && Objects.equals(lostWalRecords, 0L);
    }
  }

  /** Names the shard's incarnation and the version of its vectors, on which both must agree. */
  record Inquiry(ReplicaId id, long incarnation, long vectorVersion) {
    static Inquiry of(CollectionEntry entry, ShardId shard) {
      return new Inquiry(
          entry.replica(shard),
          entry.epochsOf(shard).incarnation(),
          entry.config().versions().version());
    }
  }

  /**
   * What a peer has of a shard.
   *
   * @param holes {@code null} if it has nothing
   * @param replicaState that of its manifest, or {@code null} if that is lost
   * @param last see {@link OperationBatches#readLast}
   */
  record Offer(@Nullable Holes holes, byte @Nullable [] replicaState, int batches, byte[] last) {
    static final Offer NOTHING = new Offer(null, null, 0, new byte[0]);
  }

  record Part(ReplicaId id, int index) {}

  /** Some remnants, whose points are encoded as one merge operation. */
  record Page(List<Remnant.Kind> kinds, byte[] points) {
    static Page of(List<Remnant> remnants) {
      var merge = new UpdateOperation.MergePoints(remnants.stream().map(Remnant::point).toList());
      return new Page(
          remnants.stream().map(Remnant::kind).toList(),
          OperationCodec.toBytes(merge, Stamp.BEGINNING, 0));
    }

    Stream<Remnant> decode() {
      var merge =
          (UpdateOperation.MergePoints) OperationCodec.read(ByteBuffer.wrap(points)).operation();
      return IntStream.range(0, kinds.size())
          .mapToObj(index -> new Remnant(kinds.get(index), merge.points().get(index)));
    }
  }

  private SalvageCalls() {}

  /** Has a peer verify the files of its in-sync replica, and returns their operations. */
  public static CompletionStage<VersionVector> verify(PeerClient peers, PeerId peer, ReplicaId id) {
    return peers
        .ask(peer, VERIFY, id, SalvageContext.CALL_TIMEOUT)
        .thenApply(ReplicaStateCodec::versionVector);
  }

  private static <Q, R> PeerCall<Q, R> call(String name, Class<Q> request, Class<R> response) {
    return PeerCall.named(PeerRpcService.SALVAGE, name, JSON, request, response);
  }
}
