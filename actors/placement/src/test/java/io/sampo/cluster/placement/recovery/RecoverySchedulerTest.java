package io.sampo.cluster.placement.recovery;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.after;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.Allocations;
import io.sampo.cluster.control.catalog.CatalogCommand.AbortTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.FinishTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.OpenTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.RecoverReplica;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecoverySchedulerTest {
  private static final RecoverReplica FIRST = recover(0);

  /** A recovery command sent to the coordinator, and its pending response. */
  private record PendingRecovery(RecoverReplica recover, CompletableFuture<Boolean> response) {}

  private final List<PendingRecovery> asked = new ArrayList<>();
  private final Set<Long> silent = new HashSet<>();
  private final Set<PeerId> full = new HashSet<>();
  private final List<ShardId> wanted = new ArrayList<>();
  private Predicate<ReplicaId> small = _ -> false;
  private int sizeLookups;
  private long nanos = 5;
  private final RecoveryScheduler recoveries =
      new RecoveryScheduler(
          new RecoveryScheduler.Dependencies(
              () -> ShardTransferSettings.DEFAULT,
              this::silence,
              (_, peer) -> !full.contains(peer),
              _ -> wanted,
              this::propose,
              () -> nanos,
              this::isSmall));

  private CatalogState state =
      with(List.of(Map.of(1L, ACTIVE, 2L, DEAD), Map.of(1L, ACTIVE, 2L, DEAD)), List.of());

  private static RecoverReplica recover(int shard) {
    return new RecoverReplica(
        COLLECTION_ID,
        new ShardId(shard),
        new PeerId(1),
        new PeerId(2),
        ShardTransferSettings.DEFAULT);
  }

  private boolean isSmall(ReplicaId shard, PeerId source) {
    sizeLookups++;
    return source.value() == 1 && small.test(shard);
  }

  private Optional<Duration> silence(PeerId peer) {
    return silent.contains(peer.value()) ? Optional.empty() : Optional.of(Duration.ZERO);
  }

  private CompletionStage<Boolean> propose(RecoverReplica recover) {
    var request = new PendingRecovery(recover, new CompletableFuture<>());
    asked.add(request);
    return request.response();
  }

  /** Advances the clock, runs one recovery pass, and returns the commands that it issued. */
  private List<RecoverReplica> look() {
    int before = asked.size();
    nanos++;
    recoveries.check(entry(state));
    return asked.subList(before, asked.size()).stream().map(PendingRecovery::recover).toList();
  }

  /** Applies the last recovery command and completes its response. */
  private void begin() {
    state = after(state, asked.getLast().recover());
    asked.getLast().response().complete(true);
  }

  private long transfer() {
    return entry(state).transfers().getLast().number();
  }

  @Test
  void aPeerThatIsHeardAfterItsReplicaWasSeenDeadGetsItBack() {
    recoveries.check(entry(state));
    assertThat(asked).as("it may have been killed a moment ago").isEmpty();
    assertThat(look()).containsExactly(FIRST);
  }

  @Test
  void aShardThatRequestsNeedIsRecoveredFirst() {
    wanted.addAll(List.of(new ShardId(7), new ShardId(1)));
    look();
    assertThat(look()).containsExactly(recover(1));
  }

  @Test
  void aFullPeerRecoversNothingButIsASource() {
    full.addAll(List.of(new PeerId(1), new PeerId(2)));
    look();
    assertThat(look()).isEmpty();
    full.remove(new PeerId(2));
    assertThat(look()).containsExactly(FIRST);
  }

  @Test
  void aSilentPeerIsWaitedFor() {
    silent.add(2L);
    look();
    assertThat(look()).isEmpty();
    silent.clear();
    assertThat(look()).containsExactly(FIRST);
  }

  @Test
  void aCollectionHasOneRequestAtATimeAndWhatWasRejectedIsAskedAgain() {
    look();
    assertThat(look()).containsExactly(FIRST);
    assertThat(look()).isEmpty();
    var busy = new RejectedException(new Rejection.BadRequest("busy"));
    asked.getLast().response().completeExceptionally(busy);
    assertThat(look()).containsExactly(FIRST);
  }

  @Test
  void afterATransferThatFailedOthersComeFirst() {
    look();
    look();
    begin();
    assertThat(look()).as("one transfer to a peer at a time").isEmpty();
    state = after(state, new AbortTransfer(COLLECTION_ID, transfer(), "the link was cut"));
    assertThat(look()).containsExactly(recover(1));
    begin();
    state = after(state, new AbortTransfer(COLLECTION_ID, transfer(), "the link was cut"));
    assertThat(look()).isEmpty();
    nanos += Duration.ofSeconds(1).toNanos();
    assertThat(look()).containsExactly(FIRST);
  }

  @Test
  void whatItRemembersOfAShardEndsWithItsRecovery() {
    look();
    for (int shard = 0; shard < 2; shard++) {
      assertThat(look()).containsExactly(recover(shard));
      begin();
      state = after(state, new OpenTransfer(COLLECTION_ID, transfer()));
      state = after(state, new FinishTransfer(COLLECTION_ID, transfer()));
    }
    assertThat(look()).isEmpty();
    assertThat(recoveries.remembered()).isZero();
  }

  private void deadOnPeerTwo(int shards) {
    state = with(Collections.nCopies(shards, Map.of(1L, ACTIVE, 2L, DEAD)), List.of());
  }

  /** Commits and completes the commands in flight, and returns the number of running transfers. */
  private int beginAll() {
    for (var request : asked) {
      state = after(state, request.recover());
      request.response().complete(true);
    }
    asked.clear();
    return entry(state).transfers().size();
  }

  @Test
  void recoversSmallShardsInBatches() {
    deadOnPeerTwo(640);
    small = _ -> true;
    look();

    for (int batch = 0; batch < 640 / ShardTransferSettings.BATCH_SIZE; batch++) {
      look();
      assertThat(beginAll()).isEqualTo(ShardTransferSettings.BATCH_SIZE);
      assertThat(look()).as("beyond the batch").isEmpty();
      for (var transfer : entry(state).transfers()) {
        state = after(state, new OpenTransfer(COLLECTION_ID, transfer.number()));
        state = after(state, new FinishTransfer(COLLECTION_ID, transfer.number()));
      }
    }

    assertThat(entry(state).unsettledShards()).isEmpty();
  }

  @Test
  void recoversOneLargeShardBesideTheSmallOnes() {
    deadOnPeerTwo(6);
    small = shard -> shard.shard().value() >= 4;
    look();

    assertThat(look()).extracting(recover -> recover.shard().value()).containsExactly(0, 4, 5);
  }

  @Test
  void recoversASingleShardWithoutMeasuringIt() {
    deadOnPeerTwo(1);
    look();

    assertThat(look()).containsExactly(FIRST);
    assertThat(sizeLookups).isZero();
  }

  @Test
  void reachesARecoverableShardBehindManyThatAreNot() {
    var shards = new ArrayList<>(Collections.nCopies(1000, Map.of(1L, ACTIVE, 3L, DEAD)));
    shards.add(Map.of(1L, ACTIVE, 2L, DEAD));
    state = with(shards, List.of());
    silent.add(3L);

    IntStream.range(0, 4).forEach(_ -> look());

    assertThat(asked).extracting(PendingRecovery::recover).containsExactly(recover(1000));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void aCheckCostsTheSameForAnyNumberOfDeadReplicas(long silentPeer) {
    silent.add(silentPeer);
    deadOnPeerTwo(2560);
    look();
    long few = Allocations.of(this::look);

    deadOnPeerTwo(25_600);
    look();

    assertThat(Allocations.of(this::look)).isLessThan(few * 3 / 2);
  }
}
