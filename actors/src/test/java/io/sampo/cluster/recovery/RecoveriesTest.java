package io.sampo.cluster.recovery;

import static io.sampo.cluster.catalog.SpreadCollections.LIFE;
import static io.sampo.cluster.catalog.SpreadCollections.after;
import static io.sampo.cluster.catalog.SpreadCollections.entry;
import static io.sampo.cluster.catalog.SpreadCollections.with;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.catalog.CatalogCommand.AbortTransfer;
import io.sampo.cluster.catalog.CatalogCommand.FinishTransfer;
import io.sampo.cluster.catalog.CatalogCommand.OpenTransfer;
import io.sampo.cluster.catalog.CatalogCommand.RecoverReplica;
import io.sampo.cluster.catalog.CatalogState;
import io.sampo.cluster.catalog.TransferPolicy;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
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

class RecoveriesTest {
  private static final RecoverReplica FIRST = recover(0);

  /** A recovery command sent to the coordinator, and its pending response. */
  private record Asked(RecoverReplica recover, CompletableFuture<Boolean> answer) {}

  private final List<Asked> asked = new ArrayList<>();
  private final Set<Long> silent = new HashSet<>();
  private long nanos = 5;
  private final Recoveries recoveries =
      new Recoveries(
          new Recoveries.Dependencies(
              () -> TransferPolicy.DEFAULT, this::silence, this::propose, () -> nanos));

  private CatalogState state =
      with(List.of(Map.of(1L, ACTIVE, 2L, DEAD), Map.of(1L, ACTIVE, 2L, DEAD)), List.of());

  private static RecoverReplica recover(int shard) {
    return new RecoverReplica(
        LIFE, new ShardId(shard), new PeerId(1), new PeerId(2), TransferPolicy.DEFAULT);
  }

  private Optional<Duration> silence(PeerId peer) {
    return silent.contains(peer.value()) ? Optional.empty() : Optional.of(Duration.ZERO);
  }

  private CompletionStage<Boolean> propose(RecoverReplica recover) {
    var question = new Asked(recover, new CompletableFuture<>());
    asked.add(question);
    return question.answer();
  }

  /** Advances the clock, runs one recovery pass, and returns the commands that it issued. */
  private List<RecoverReplica> look() {
    int before = asked.size();
    nanos++;
    recoveries.look(entry(state));
    return asked.subList(before, asked.size()).stream().map(Asked::recover).toList();
  }

  /** Applies the last recovery command and completes its response. */
  private void begin() {
    state = after(state, asked.getLast().recover());
    asked.getLast().answer().complete(true);
  }

  private long transfer() {
    return entry(state).transfers().getLast().number();
  }

  @Test
  void aPeerThatIsHeardAfterItsReplicaWasSeenDeadGetsItBack() {
    recoveries.look(entry(state));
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
  void aCollectionHasOneQuestionAtATimeAndWhatWasRefusedIsAskedAgain() {
    look();
    assertThat(look()).containsExactly(FIRST);
    assertThat(look()).isEmpty();
    var busy = new RefusedException(new Refusal.BadRequest("busy"));
    asked.getLast().answer().completeExceptionally(busy);
    assertThat(look()).containsExactly(FIRST);
  }

  @Test
  void afterATransferThatFailedOthersComeFirst() {
    look();
    look();
    begin();
    assertThat(look()).as("one transfer to a peer at a time").isEmpty();
    state = after(state, new AbortTransfer(LIFE, transfer(), "the link was cut"));
    assertThat(look()).containsExactly(recover(1));
    begin();
    state = after(state, new AbortTransfer(LIFE, transfer(), "the link was cut"));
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
      state = after(state, new OpenTransfer(LIFE, transfer()));
      state = after(state, new FinishTransfer(LIFE, transfer()));
    }
    assertThat(look()).isEmpty();
    assertThat(recoveries.remembered()).isZero();
  }
}
