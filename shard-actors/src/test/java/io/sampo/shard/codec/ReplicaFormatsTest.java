package io.sampo.shard.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.Origin;
import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.Receipts;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaEvent.StateChanged;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.RingSlice;
import io.sampo.shard.model.SequenceNumberSet;
import io.sampo.shard.model.VersionToWalOffsetIndex;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.WriteEffect;
import io.sampo.shard.model.WriteId;
import io.sampo.shard.model.WriteTag;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReplicaFormatsTest {
  private static final Stamp STAMP = new Stamp(new PeerId(1L << 52), 3, 1_000_000, 5L << 40);

  private final ReplicaEventSerializer serializer = new ReplicaEventSerializer();

  @ParameterizedTest
  @EnumSource(ReplicaState.class)
  void aReplicaComesBackFromItsBytesInEveryState(ReplicaState state) {
    var known = VersionVector.NONE.with(STAMP).with(new Stamp(new PeerId(7), 1, 1, 1));
    var coverage =
        VersionToWalOffsetIndex.NONE.after(256, known).merged(VersionVector.NONE.with(STAMP));
    var replica = new ReplicaFsmState(state, known, 1L << 60, 300, coverage, Receipts.NONE);
    assertThat(ReplicaStateCodec.read(ReplicaStateCodec.write(replica))).isEqualTo(replica);
  }

  @Test
  void receiptsSurviveTheWalAndAFlush() {
    var slice = RingSlice.of(new ShardId(1), List.of(new ShardId(1), new ShardId(4)));
    var receipts =
        List.of(
            new Receipt(
                new WriteId(new RequestId(1, 2, 2, null), List.of(slice), 3), WriteEffect.NONE, 5),
            new Receipt(
                new WriteId(new RequestId(-1, -2, 0, -3L), List.of(slice, slice), 0),
                new WriteEffect(2L, PointId.num(7), new PointId.Uuid(8, 9)),
                6));
    var event =
        new OperationLogged(
            1,
            STAMP,
            ReplicaWriteRequest.NO_OP,
            new WriteTag(11, receipts, Origin.CLUSTER, 12, 13));
    var replica = ReplicaFsmState.NEW.with(Receipts.NONE.with(receipts));

    assertThat(serializer.fromBinary(serializer.toBinary(event), serializer.manifest(event)))
        .isEqualTo(event);
    assertThat(ReplicaStateCodec.read(ReplicaStateCodec.write(replica)).receipts().toList())
        .isEqualTo(receipts);
  }

  @Test
  void theStampsOfConditionsSurviveAFlushAndAreIgnoredByReadersOfReceipts() {
    var receipts = Receipts.NONE.withConditions(List.of(STAMP, new Stamp(new PeerId(7), 1, 2, 3)));
    var replica = ReplicaFsmState.NEW.with(receipts);

    assertThat(ReplicaStateCodec.read(ReplicaStateCodec.write(replica)).receipts().conditions())
        .isEqualTo(receipts.conditions());
    assertThat(ReceiptCodec.read(ReceiptCodec.writeAll(receipts))).isEmpty();
  }

  /** Uses the format of builds whose version vectors could not have gaps. */
  @Test
  void olderBytesAreAReplicaWithoutHistory() {
    var bytes =
        ByteBuffer.allocate(42)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put((byte) 1)
            .put(ReplicaState.ACTIVE.code())
            .putLong(9)
            .putLong(99)
            .putInt(1)
            .putLong(5)
            .putInt(0)
            .putLong(8)
            .array();
    var known =
        new VersionVector(
            Map.of(new VersionVector.Clock(new PeerId(5), 0), SequenceNumberSet.upTo(8)));
    var replica = ReplicaStateCodec.read(bytes);
    assertThat(replica.versionVector()).isEqualTo(known);
    assertThat(replica.lastOperation()).isEqualTo(9);
    assertThat(replica.latestHlt()).isEqualTo(99);
    assertThat(replica.coverage().from(known, 1)).isEqualTo(9);
    assertThat(replica.coverage().from(VersionVector.NONE, 1)).isEqualTo(-1);
  }

  @Test
  void noBytesAreANewReplica() {
    assertThat(ReplicaStateCodec.read(new byte[0])).isEqualTo(ReplicaFsmState.NEW);
  }

  @Test
  void eventsComeBackFromArraysAndFromBuffers() {
    List<ReplicaEvent> events =
        List.of(
            new OperationLogged(
                7, STAMP, new UpdateOperation.DeletePoints(List.of(PointId.num(-1)))),
            new StateChanged(8, ReplicaState.PARTIAL, ReplicaState.ACTIVE),
            new ReplicaEvent.RestartedEmpty(77),
            new ReplicaEvent.Adopted(9, VersionVector.NONE.with(STAMP), 12));
    for (var event : events) {
      var manifest = serializer.manifest(event);
      assertThat(serializer.fromBinary(serializer.toBinary(event), manifest)).isEqualTo(event);
      var buffer = ByteBuffer.allocateDirect(1024);
      serializer.toBinary(event, buffer);
      buffer.flip();
      assertThat(serializer.fromBinary(buffer, manifest)).isEqualTo(event);
    }
  }
}
