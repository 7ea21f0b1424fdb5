package io.sampo.cluster.operations.recovery;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.after;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand.AbortTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.FinishTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.OpenTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.RecoverReplica;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class RecoverySchedulerTest {
  private static final RecoverReplica FIRST = recover(0);

  /** A recovery command sent to the coordinator, and its pending response. */
  private record PendingRecovery(RecoverReplica recover, CompletableFuture<Boolean> response) {}

  private final List<PendingRecovery> asked = new ArrayList<>();
  private final Set<Long> silent = new HashSet<>();
  private long nanos = 5;
  private final RecoveryScheduler recoveries =
      new RecoveryScheduler(
          new RecoveryScheduler.Dependencies(
              () -> ShardTransferSettings.DEFAULT, this::silence, this::propose, () -> nanos));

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
}
