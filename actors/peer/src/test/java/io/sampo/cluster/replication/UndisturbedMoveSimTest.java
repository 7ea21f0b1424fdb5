package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Moves a shard's only replica from peer to peer, without faults. */
class UndisturbedMoveSimTest {
  private static final long MILLI = 1_000_000;

  /**
   * Peers learn of a finished move at different times, so they may forward a write back to the
   * source peer.
   */
  @ParameterizedTest
  @EnumSource(WriteOptions.Ordering.class)
  void everyWriteSucceeds(WriteOptions.Ordering ordering) {
    writeDuringMoves(ordering, 3);
  }

  @ParameterizedTest
  @Tag("long")
  @EnumSource(WriteOptions.Ordering.class)
  void everyWriteSucceedsDuringMoreMoves(WriteOptions.Ordering ordering) {
    writeDuringMoves(ordering, 9);
  }

  private static void writeDuringMoves(WriteOptions.Ordering ordering, int moves) {
    var cluster = new SimulatedCluster(new SplittableRandom(1), 3, 1_000_000, 1, Set.of(), null);
    ReplicationSimulation.begin(cluster, 1, 1);
    var peers = cluster.peers();
    var options = new WriteOptions(true, ordering, null);
    for (int move = 0; move < moves; move++) {
      var from = peers.get(move % 3);
      var to = peers.get((move + 1) % 3);
      var start =
          new CatalogCommand.StartTransfer(
              SHARD.collection(),
              SHARD.shard(),
              from.id(),
              to.id(),
              false,
              TransferMethod.SNAPSHOT);
      from.process().run(() -> from.life().commands.execute(start, Duration.ofSeconds(5)));
      var outcomes = new ArrayList<String>();
      int written = 0;
      for (int millis = 0;
          !peers.stream().allMatch(peer -> knowsAt(cluster, peer, to));
          millis += 2) {
        assertThat(millis).as("time of the move").isLessThan(10_000);
        peers.forEach(peer -> write(peer, options, outcomes));
        written += peers.size();
        cluster.pass(2 * MILLI);
      }
      cluster.pass(10_000 * MILLI);
      assertThat(outcomes).hasSize(written).filteredOn(outcome -> !outcome.isEmpty()).isEmpty();
    }
  }

  private static boolean knowsAt(
      SimulatedCluster cluster, SimulatedPeer peer, SimulatedPeer holder) {
    return cluster
        .consensus()
        .states(peer.knows(), SHARD.shard())
        .keySet()
        .equals(Set.of(holder.id()));
  }

  /**
   * Sends a write, and adds its error message to {@code outcomes}, or an empty string on success.
   */
  private static void write(SimulatedPeer at, WriteOptions options, List<String> outcomes) {
    var update =
        new UpdateOperation.Upsert(List.of(new Point(PointId.num(1), Map.of(), Payload.EMPTY)));
    at.process()
        .run(() ->
            at.life()
                .routes
                .router(SHARD)
                .write(ShardWriteRequest.Mirrored.of(0, 0, update), options)
                .whenComplete(
                    (_, failure) -> outcomes.add(failure == null ? "" : failure.toString())));
  }
}
