package io.sampo.cluster.data.routing.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.points.ReadOptions.Consistency;
import io.sampo.shard.replication.ReadFanOutSettings;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class HedgedReadTest {
  private final List<Integer> asked = new ArrayList<>();

  @Test
  void asksNoMoreThanHaveToAgree() {
    assertThat(join(1, List.of(good(1), good(2)))).containsExactly(1);
    assertThat(join(2, List.of(good(3), good(4), good(5)))).containsExactly(3, 4);
    assertThat(asked).containsExactly(1, 3, 4);
  }

  @Test
  void asksTheNextOneWhereOneFails() {
    assertThat(join(1, List.of(bad(1, new Rejection.Internal("gone")), good(2))))
        .containsExactly(2);
  }

  @Test
  void hedgesToAnotherReplicaWhenOneIsSlow() {
    assertThat(join(1, List.of(CompletableFuture::new, good(2)))).containsExactly(2);
  }

  @Test
  void asksMoreFromTheBeginningWhereACollectionWantsThat() {
    var spread = new ReadFanOutSettings(2, Duration.ofHours(1));
    assertThat(join(1, List.of(CompletableFuture::new, good(2), good(3), good(4)), spread))
        .containsExactly(2);
    assertThat(asked).containsExactly(2, 3);
  }

  @Test
  void anErrorCommonToAllReplicasFailsAtOnce() {
    var rejection = new Rejection.BadInput("no such vector");
    assertThatThrownBy(() -> join(1, List.of(bad(1, rejection), good(2))))
        .hasRootCauseInstanceOf(RejectedException.class)
        .hasMessageContaining("no such vector");
    assertThat(asked).containsExactly(1);
  }

  @Test
  void tellsAllFailuresWhenTooFewAreLeft() {
    assertThatThrownBy(() ->
            join(
                2,
                List.of(
                    good(1),
                    bad(2, new Rejection.Internal("two")),
                    bad(3, new Rejection.Internal("three")))))
        .hasMessageContaining("2 of 3 read operations failed")
        .hasMessageContaining("two")
        .hasMessageContaining("three");
  }

  @Test
  void failuresAreAnOutageUnlessAllAreInternal() {
    var broken = bad(1, new Rejection.Internal("damaged"));

    assertThatThrownBy(() -> join(1, List.of(broken, bad(2, new Rejection.Unavailable("down")))))
        .hasMessageContaining("Service unavailable: 2 of 2");
    assertThatThrownBy(() -> join(1, List.of(broken, broken)))
        .hasMessageContaining("Service internal error: 2 of 2");
  }

  @Test
  void aReadNeedsAsManyAnswersAsItsConsistencySays() {
    assertThat(ReadQuorum.of(null, 3)).isEqualTo(ReadQuorum.ONE);
    assertThat(ReadQuorum.of(new Consistency.Factor(2), 3)).isEqualTo(new ReadQuorum(2, false));
    assertThat(ReadQuorum.of(new Consistency.Factor(9), 3)).isEqualTo(new ReadQuorum(3, false));
    assertThat(ReadQuorum.of(level(Consistency.Name.QUORUM), 3))
        .isEqualTo(new ReadQuorum(2, false));
    assertThat(ReadQuorum.of(level(Consistency.Name.ALL), 3)).isEqualTo(new ReadQuorum(3, false));
    var majority = ReadQuorum.of(level(Consistency.Name.MAJORITY), 3);
    assertThat(majority).isEqualTo(new ReadQuorum(3, true));
  }

  private static Consistency level(Consistency.Name name) {
    return new Consistency.Level(name);
  }

  private Supplier<CompletionStage<Integer>> good(int number) {
    return () -> {
      asked.add(number);
      return CompletableFuture.completedFuture(number);
    };
  }

  private Supplier<CompletionStage<Integer>> bad(int number, Rejection rejection) {
    return () -> {
      asked.add(number);
      return CompletableFuture.failedFuture(new RejectedException(rejection));
    };
  }

  private static List<Integer> join(
      int needed, List<Supplier<CompletionStage<Integer>>> candidates) {
    return join(needed, candidates, ReadFanOutSettings.DEFAULT);
  }

  private static List<Integer> join(
      int needed, List<Supplier<CompletionStage<Integer>>> candidates, ReadFanOutSettings spread) {
    return HedgedRead.ask(candidates, needed, spread)
        .toCompletableFuture()
        .orTimeout(30, TimeUnit.SECONDS)
        .join();
  }
}
