package io.sampo.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadRoundTest {
  private final List<List<String>> started = new ArrayList<>();

  private int submit(String key, String read) {
    ReadRound.submit(key, read, started::add);
    return started.size();
  }

  @Test
  void aReadOutsideARoundStartsAtOnce() {
    assertThat(submit("peer", "a")).isOne();
  }

  @Test
  void readsStartByKeyWhenTheOutermostRoundEnds() {
    int startedEarly =
        ReadRound.collect(() ->
            submit("two", "a") + ReadRound.collect(() -> submit("one", "b")) + submit("two", "c"));

    assertThat(startedEarly).isZero();
    assertThat(started).containsExactly(List.of("a", "c"), List.of("b"));
  }

  @Test
  void anExcludedReadStartsAtOnceAndAlone() {
    var _ =
        ReadRound.collect(() ->
            submit("peer", "a")
                + ReadRound.exclude(() -> submit("peer", "b"))
                + submit("peer", "c"));

    assertThat(started).containsExactly(List.of("b"), List.of("a", "c"));
  }

  /** A read that never started would hold its replica open for ever. */
  @Test
  void submittedReadsStartEvenIfTheCallerFails() {
    assertThatThrownBy(() ->
            ReadRound.collect(() -> {
              throw new IllegalStateException("after " + submit("peer", "a"));
            }))
        .hasMessage("after 0");

    assertThat(started).containsExactly(List.of("a"));
  }
}
