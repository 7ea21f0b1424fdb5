package io.sampo.cluster.placement.resharding;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogCommand.AdvanceResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.SetReplicaStates;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.MigratedShard;
import io.sampo.cluster.control.job.StagedJob.Reaction;
import io.sampo.cluster.data.resharding.ReshardingClusterClient;
import io.sampo.cluster.data.resharding.ReshardingHashRings;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.transfer.actor.TransferActor;
import io.sampo.transfer.model.StepResult;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReshardingStageRunnerTest {
  private final Peers peers = new Peers();

  /** Shard 0 on peers 1 and 2, shard 1 on peer 2. */
  private CatalogState state =
      CatalogFixtures.with(List.of(Map.of(1L, ACTIVE, 2L, ACTIVE), Map.of(2L, ACTIVE)), List.of());

  /** A fake resharding port that records calls to peers and commits every command. */
  private final class Peers implements ReshardingClusterClient {
    private final List<String> asked = new ArrayList<>();
    private final Set<PeerId> away = new HashSet<>();
    private CompletionStage<Void> indexing = CompletableFuture.completedFuture(null);

    @Override
    public CompletionStage<VersionVector> versions(PeerId peer, ReplicaId replica) {
      return note(peer, "versions").thenApply(_ -> VersionVector.NONE);
    }

    private CompletionStage<Void> note(String what) {
      asked.add(what);
      return CompletableFuture.completedFuture(null);
    }

    private CompletionStage<Void> note(PeerId peer, String what) {
      return away.contains(peer)
          ? CompletableFuture.failedFuture(new IllegalStateException("peer " + peer + " is away"))
          : note(what);
    }

    @Override
    public CompletionStage<Void> commit(CatalogCommand command) {
      state = CatalogFixtures.after(state, command);
      return note(
          switch (command) {
            case AdvanceResharding(_, _, _, var next) -> next.label();
            case SetReplicaStates(_, var shards, var peer, _, var to) ->
                "%s at %s is %s".formatted(shards.getFirst(), peer, to.label());
            default -> command.getClass().getSimpleName();
          });
    }

    @Override
    public CompletionStage<Void> awaitArrivals(UUID collection, List<ShardId> shards) {
      return note("%s have reported".formatted(shards));
    }

    @Override
    public CompletionStage<Void> awaitCatalogOnAll(long index) {
      return note("all know " + index);
    }

    @Override
    public CompletionStage<Void> awaitCatalogOn(PeerId peer, ReplicaId replica, long index) {
      return note(peer, "%s knows %d".formatted(peer, index));
    }

    @Override
    public CompletionStage<Void> pull(PeerId peer, ReplicaId replica, PeerId from) {
      return note(from, "%s gets from %s what it has of %s".formatted(peer, from, replica.shard()));
    }

    @Override
    public CompletionStage<StepResult> migratePoints(
        PeerId peer, ReplicaId giver, long resharding) {
      return note(peer, "%s gives from %s".formatted(peer, giver.shard()))
          .thenApply(_ -> StepResult.DONE);
    }

    @Override
    public CompletionStage<Void> awaitGraphs(PeerId peer, ReplicaId replica) {
      return note("%s has the graphs of %s".formatted(peer, replica.shard()))
          .thenCompose(_ -> indexing);
    }

    @Override
    public CompletionStage<Void> clean(PeerId peer, ReplicaId shard) {
      return note(peer, "%s cleans %s".formatted(peer, shard.shard()));
    }

    @Override
    public CompletionStage<Void> within(Duration limit, CompletionStage<Void> work) {
      return work;
    }

    @Override
    public boolean isListener(PeerId peer) {
      return false;
    }

    @Override
    public boolean canWork(PeerId peer) {
      return !away.contains(peer);
    }
  }

  private void start(boolean up) {
    state =
        CatalogFixtures.after(
            state,
            CatalogFixtures.reshard(
                COLLECTION_ID, new UUID(1, 2), up, null, List.of(new PeerId(1))));
  }

  private static void runInline(TransferActor transfer) {
    transfer.start(
        new TransferActor.Mailbox() {
          @Override
          public void tell(TransferActor.Command command) {
            transfer.receive(command, this);
          }

          @Override
          public void tellLater(Duration delay, TransferActor.Command command) {
            throw new AssertionError("a resharding transfer must not retry");
          }
        });
  }

  private List<String> work() {
    runStage().join();
    return List.copyOf(peers.asked);
  }

  private CompletableFuture<Void> runStage() {
    peers.asked.clear();
    var entry = CatalogFixtures.entry(state);
    return new ReshardingStageRunner(
            entry,
            ReshardingHashRings.of(entry).orElseThrow(),
            peers,
            ReshardingStageRunnerTest::runInline)
        .run()
        .toCompletableFuture();
  }

  @Test
  void aShardIsAddedStepByStep() {
    start(true);
    assertThat(work())
        .containsExactly(
            "1 knows 2",
            "2 at 1 is Active",
            "all know 2",
            "1 gives from 0",
            "2 gives from 1",
            "1 has the graphs of 2",
            "1 gives from 0",
            "2 gives from 1",
            "HandingOver");
    assertThat(work())
        .containsExactly(
            "all know 4",
            "1 knows 4",
            "1 knows 4",
            "2 knows 4",
            "1 gets from 2 what it has of 0",
            "1 gives from 0",
            "2 knows 4",
            "2 gives from 1",
            "[2] have reported",
            "ReadHashRingCommitted");
    assertThat(work()).containsExactly("all know 5", "WriteHashRingCommitted");
    assertThat(work())
        .containsExactly(
            "all know 6",
            "1 gives from 0",
            "2 gives from 1",
            "1 knows 6",
            "2 knows 6",
            "1 gets from 2 what it has of 0",
            "2 knows 6",
            "1 gives from 0",
            "2 gives from 1",
            "1 cleans 0",
            "2 gets from 1 what it has of 0",
            "2 cleans 1",
            "1 knows 6",
            "1 cleans 2",
            "EndResharding");
    assertThat(CatalogFixtures.entry(state).resharding()).isNull();
  }

  @Test
  void awaitsTheGraphsOfAllPeersAtOnce() {
    start(false);
    peers.indexing = new CompletableFuture<>();

    assertThat(runStage()).isNotDone();
    assertThat(peers.asked).contains("1 has the graphs of 0", "2 has the graphs of 0");
  }

  @Test
  void recordsTheVersionsOfTheSourcesBeforeTheLastMigration() {
    Map<String, @Nullable Object> metadata = Map.of("sampo_changes", Map.of("retain_sec", 60));
    peers.commit(new CatalogCommand.UpdateCollection("c", CollectionDiff.ofMetadata(metadata)));
    start(true);
    work();
    work();
    work();

    assertThat(work())
        .containsSubsequence(
            "1 gets from 2 what it has of 0",
            "versions",
            "versions",
            "1 gives from 0",
            "2 gives from 1",
            "EndResharding");
    assertThat(CatalogFixtures.entry(state).epochsOf(new ShardId(0)).migrated())
        .allMatch(source -> !source.versions().isEmpty())
        .extracting(MigratedShard::shard)
        .containsExactly(0, 1);
  }

  @Test
  void readsDoNotSwitchToAReplicaThatHasMissedTheHandOver() {
    start(false);
    work();
    peers.away.add(new PeerId(1));
    assertThat(work()).containsSubsequence("0 at 1 is Dead", "ReadHashRingCommitted");
  }

  @Test
  void theHandOverWaitsForTheOnlyReplicaOfATarget() {
    start(true);
    work();
    peers.away.add(new PeerId(1));
    assertThatThrownBy(this::work).hasMessageContaining("peer 1 is away");
  }

  @Test
  void aPeerThatCannotConfirmItsWriteFenceStopsLeadingWrites() {
    state =
        CatalogFixtures.after(
            state,
            CatalogFixtures.reshard(
                COLLECTION_ID, new UUID(1, 2), true, null, List.of(new PeerId(2))));
    work();
    peers.away.add(new PeerId(1));
    assertThat(work()).contains("0 at 1 is Dead", "2 gives from 0", "ReadHashRingCommitted");
  }

  @Test
  void theEndWaitsForWhatReplicasThatWereCutOffMayHave() {
    start(true);
    work();
    work();
    work();
    become(ACTIVE, DEAD);
    assertThatThrownBy(this::work)
        .hasMessageContaining("the replica of shard 0 on peer 1 is not complete");
    assertThat(peers.asked)
        .as("what the complete ones have is passed on")
        .contains("2 gives from 0");
    assertThat(reactionTo(1000)).isEqualTo(new Reaction.Retry(Duration.ofMillis(500)));
    assertThat(CatalogFixtures.entry(state).resharding()).isNotNull();
    become(DEAD, PARTIAL);
    become(PARTIAL, ACTIVE);
    assertThat(work()).endsWith("EndResharding");
  }

  private void become(ReplicaState from, ReplicaState to) {
    state =
        CatalogFixtures.after(
            state,
            new SetReplicaStates(COLLECTION_ID, List.of(new ShardId(0)), new PeerId(1), from, to));
  }

  @Test
  void aNewShardThatNobodyCanOpenIsGivenUp() {
    start(true);
    peers.away.add(new PeerId(1));
    assertThatThrownBy(this::work).hasMessageContaining("Shard 2 has no active replica");
    assertThat(work()).contains("AbortResharding");
    assertThat(CatalogFixtures.entry(state).shards().keySet()).containsExactly(0, 1);
  }

  /** Peer 1 has shard 0 and any new one. Peer 2 has shard 1, which a reduction removes. */
  @ParameterizedTest
  @CsvSource({
    "true, 0, 2, 2",
    "true, 1, 2, 2",
    "true, 2, 2, 3",
    "true, 3, 2, 3",
    "true, 1, 1, 2",
    "false, 0, 1, 2",
    "false, 1, 2, 2",
    "false, 3, 2, 1"
  })
  void aReshardingEndsAfterAForcedRemovalHasTakenAShard(
      boolean up, int stagesBefore, long removed, int shards) {
    state = CatalogFixtures.with(List.of(Map.of(1L, ACTIVE), Map.of(2L, ACTIVE)), List.of());
    start(up);
    for (int stage = 0; stage < stagesBefore; stage++) {
      work();
    }

    peers.commit(new CatalogCommand.RemovePeer(new PeerId(removed), true));
    for (int stage = 0; stage < 2 && CatalogFixtures.entry(state).resharding() != null; stage++) {
      work();
    }

    assertThat(CatalogFixtures.entry(state).resharding()).isNull();
    assertThat(CatalogFixtures.entry(state).shardIds()).hasSize(shards);
  }

  @Test
  void failuresAreAnsweredByTheStage() {
    start(false);
    assertThat(reactionTo(1)).isEqualTo(new Reaction.Retry(Duration.ofMillis(250)));
    assertThat(reactionTo(20)).isEqualTo(new Reaction.Retry(Duration.ofSeconds(10)));
    work();
    assertThat(reactionTo(1)).isInstanceOf(Reaction.Leave.class);
    assertThat(peers.asked).endsWith("MigratingPoints");
    work();
    work();
    assertThat(reactionTo(1000)).isEqualTo(new Reaction.Retry(Duration.ofMillis(50)));
    work();
    assertThat(reactionTo(1000)).isEqualTo(new Reaction.Retry(Duration.ofMillis(500)));
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void theFortiethFailureAbortsAndTheAbortIsRetried(boolean handsOver) {
    start(false);
    if (handsOver) {
      work();
    }
    reactionTo(39);
    assertThat(peers.asked).doesNotContain("AbortResharding");
    if (handsOver) {
      work();
    }
    assertThat(reactionTo(40)).isInstanceOf(Reaction.Leave.class);
    assertThat(peers.asked).endsWith("AbortResharding");
    assertThat(reactionTo(1000)).isEqualTo(new Reaction.Retry(Duration.ofSeconds(10)));
  }

  /** Fails the current stage of a new job this often, and returns its last reaction. */
  private Reaction reactionTo(int failures) {
    var job = new ReshardingJob(peers);
    var entry = CatalogFixtures.entry(state);
    var cause = new IllegalStateException("failed");
    for (int earlier = 1; earlier < failures; earlier++) {
      job.onFailure(entry, cause);
    }
    return job.onFailure(entry, cause);
  }

  @Test
  void aReplicaThatIsRecoveredIsNotOpenedAsANewOne() {
    var added = new ShardId(2);
    var late = new PeerId(2);
    start(true);
    peers.commit(
        new SetReplicaStates(COLLECTION_ID, List.of(added), new PeerId(1), PARTIAL, ACTIVE));
    peers.commit(
        new CatalogCommand.StartTransfer(
            COLLECTION_ID, added, new PeerId(1), late, true, TransferMethod.STREAM_RECORDS));

    assertThat(work()).doesNotContain("2 at 2 is Active");
    peers.commit(
        // a late command from an earlier attempt
        new SetReplicaStates(COLLECTION_ID, List.of(added), late, PARTIAL, ACTIVE));
    assertThat(CatalogFixtures.entry(state).stateAt(late, added)).contains(PARTIAL);
  }
}
