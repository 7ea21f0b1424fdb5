package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.after;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.LISTENER;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand.DropReplica;
import io.sampo.cluster.control.catalog.CatalogCommand.StartTransfer;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests commands about shard 0 while one peer is down. */
class LastReplicaRuleTest {
  private static final ShardId SHARD = new ShardId(0);
  private static final CatalogState TWO = shard(Map.of(1L, ACTIVE, 2L, ACTIVE));

  @Test
  void noReplicaIsOverwrittenFromAPeerThatIsDown() {
    for (var target : List.of(ACTIVE, DEAD, LISTENER)) {
      for (boolean sync : new boolean[] {true, false}) {
        assertThat(rejection(shard(Map.of(1L, ACTIVE, 2L, target)), transfer(1, 2, sync), 1))
            .get()
            .asString()
            .contains("the source on peer 1 is unreachable", "Start that peer");
      }
    }
    var recovery = new CatalogCommand.RecoverReplica(COLLECTION_ID, SHARD, peer(1), peer(2), null);
    assertThat(rejection(shard(Map.of(1L, ACTIVE, 2L, DEAD)), recovery, 1)).isPresent();
  }

  @Test
  void anActiveShardKeyIsNotFilledFromAPeerThatIsDown() {
    var state = with(List.of(Map.of(1L, ACTIVE), Map.of(2L, ACTIVE)), List.of());
    var copy =
        new CatalogCommand.CopyPoints(COLLECTION_ID, SHARD, peer(1), new ShardId(1), peer(2), "f");

    assertThat(rejection(state, copy, 1)).isPresent();
    assertThat(rejection(state, copy, 3)).isEmpty();
  }

  @Test
  void theLastReachableReplicaIsNotDroppedMovedOrMadeAListener() {
    var listen =
        new CatalogCommand.SetReplicaStates(
            COLLECTION_ID, List.of(SHARD), peer(2), ACTIVE, LISTENER);
    var batch = new CatalogCommand.Batch(List.of(drop(2)));
    for (var command : List.of(drop(2), batch, transfer(2, 1, false), listen)) {
      assertThat(rejection(TWO, command, 1))
          .contains(
              "Bad request: Peer 2 has the last reachable in-sync replica of shard 0 of c. First"
                  + " bring back peer 1, or copy the shard from it to another peer with"
                  + " replicate_shard");
      assertThat(rejection(TWO, command, 3)).isEmpty();
    }
  }

  @Test
  void aMoveDoesNotFinishOnceItsTargetIsDown() {
    var moving = after(shard(Map.of(1L, ACTIVE)), transfer(1, 2, false));
    var opened = after(moving, new CatalogCommand.OpenTransfer(COLLECTION_ID, moving.index()));
    var finish = new CatalogCommand.FinishTransfer(COLLECTION_ID, moving.index());

    assertThat(rejection(opened, finish, 2)).isPresent();
    assertThat(rejection(opened, finish, 1)).isEmpty();
  }

  @Test
  void repairsAndReportsOfFailuresAreAccepted() {
    var missedWrite =
        new CatalogCommand.DeclareDead(COLLECTION_ID, SHARD, peer(2), ACTIVE, peer(2));
    var forced = new CatalogCommand.RemovePeer(peer(2), true);
    for (var command :
        List.of(drop(1), transfer(2, 3, true), transfer(2, 3, false), missedWrite, forced)) {
      assertThat(rejection(TWO, command, 1)).isEmpty();
    }
  }

  @Test
  void noSequenceOfCommandsLosesTheLastGoodCopy() {
    for (int seed = 0; seed < 200; seed++) {
      var random = new Random(seed);
      var state = shard(Map.of(1L, ACTIVE, 2L, ACTIVE, 3L, DEAD));
      long down = 1L + random.nextInt(4);
      for (int step = 0; step < 30; step++) {
        var commands = commands(state, random);
        var command = commands.get(random.nextInt(commands.size()));
        if (rejection(state, command, down).isEmpty()) {
          state = after(state, command);
        }
        assertThat(entry(state).holders(SHARD, ReplicaState::isActive))
            .as("seed %d, after %s", seed, command)
            .anyMatch(peer -> peer.value() != down);
      }
    }
  }

  private static List<CatalogCommand> commands(CatalogState state, Random random) {
    var all = new ArrayList<CatalogCommand>();
    all.add(drop(1 + random.nextInt(4)));
    all.add(transfer(1 + random.nextInt(4), 1 + random.nextInt(4), random.nextBoolean()));
    all.add(new CatalogCommand.RemovePeer(peer(1 + random.nextInt(4)), false));
    for (var running : entry(state).transfers()) {
      long number = running.number();
      all.add(new CatalogCommand.AbortTransfer(COLLECTION_ID, number, "why"));
      all.add(new CatalogCommand.ReplaceTransfer(COLLECTION_ID, number, running.method()));
      all.add(
          new CatalogCommand.Batch(
              List.of(
                  new CatalogCommand.OpenTransfer(COLLECTION_ID, number),
                  new CatalogCommand.FinishTransfer(COLLECTION_ID, number))));
    }
    return all;
  }

  private static CatalogState shard(Map<Long, ReplicaState> replicas) {
    return with(List.of(replicas), List.of());
  }

  private static PeerId peer(long id) {
    return new PeerId(id);
  }

  private static DropReplica drop(long peer) {
    return new DropReplica(COLLECTION_ID, SHARD, peer(peer));
  }

  private static StartTransfer transfer(long from, long to, boolean sync) {
    return new StartTransfer(
        COLLECTION_ID, SHARD, peer(from), peer(to), sync, TransferMethod.STREAM_RECORDS);
  }

  private static Optional<String> rejection(CatalogState state, CatalogCommand command, long down) {
    Predicate<PeerId> reachable = peer -> peer.value() != down;
    var decision = CatalogStateMachine.decide(state, command, Long.MAX_VALUE);
    return LastReplicaRule.guard(state, command, decision, reachable)
        .rejection()
        .map(Rejection::text);
  }
}
