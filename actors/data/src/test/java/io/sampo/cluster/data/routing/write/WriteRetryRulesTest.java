package io.sampo.cluster.data.routing.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.data.routing.write.WriteRetryRules.Action;
import io.sampo.cluster.data.routing.write.WriteRetryRules.Failure;
import io.sampo.cluster.data.routing.write.WriteRetryRules.LeaderState;
import io.sampo.shard.model.WriteOptions.Ordering;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteRetryRulesTest {
  /** One case per row of the table. A cell lists alternatives; an empty cell matches all values. */
  @ParameterizedTest
  @CsvSource({
    "PERMANENT, '', '', '', '', FAIL",
    "DISK_FULL, true, '', '', '', SKIP",
    "DISK_FULL, false, '', '', '', FAIL",
    "REMOTE_LATE, true, WEAK, '', '', DEFER",
    "REMOTE_LATE, true, MEDIUM STRONG, '', '', REPEAT",
    "REMOTE_LATE, false, '', '', '', REPEAT",
    "LOCAL_NOT_READY LOCAL_NOT_SERVING REMOTE_NOT_SERVING, true, '', '', '', DEFER",
    "LOCAL_DAMAGED REMOTE_FAILED, true, '', '', '', SKIP",
    "LOCAL_NOT_READY LOCAL_DAMAGED, false, '', ACTIVE, true, AWAIT_LOCAL",
    "LOCAL_NOT_READY, false, '', '', false, RESTART",
    "LOCAL_NOT_READY, false, '', INACTIVE REMOVED, '', RESTART",
    "LOCAL_NOT_SERVING REMOTE_NOT_SERVING, false, '', '', '', RESTART",
    "REMOTE_FAILED, false, STRONG, '', '', FAIL_STRONG",
    "REMOTE_FAILED, false, WEAK MEDIUM, '', '', FAIL",
    "LOCAL_DAMAGED, false, '', '', false, FAIL",
    "LOCAL_DAMAGED, false, '', INACTIVE REMOVED, '', FAIL",
  })
  void followsTheTable(
      String failures,
      String hasNext,
      String orderings,
      String states,
      String failedElsewhere,
      Action expected) {
    for (var failure : matching(failures, Failure.values())) {
      for (boolean next : matching(hasNext, new Boolean[] {true, false})) {
        for (var ordering : matching(orderings, Ordering.values())) {
          for (var state : matching(states, LeaderState.values())) {
            for (boolean failed : matching(failedElsewhere, new Boolean[] {true, false})) {
              assertThat(WriteRetryRules.decide(failure, next, ordering, state, failed))
                  .as("%s, %s, %s, %s, %s", failure, next, ordering, state, failed)
                  .isEqualTo(expected);
            }
          }
        }
      }
    }
  }

  private static <T> List<T> matching(String cell, T[] all) {
    var names = List.of(cell.split(" "));
    var found =
        Stream.of(all).filter(value -> cell.isEmpty() || names.contains(value.toString())).toList();
    assertThat(found).isNotEmpty();
    return found;
  }

  @Test
  void classifiesRemoteErrors() {
    assertThat(Failure.ofRemote(new PointsMovedException())).isEqualTo(Failure.PERMANENT);
    assertThat(remote(new Rejection.BadInput("x"))).isEqualTo(Failure.PERMANENT);
    assertThat(remote(new Rejection.Overloaded("x"))).isEqualTo(Failure.PERMANENT);
    assertThat(remote(new Rejection.InsufficientStorage("x"))).isEqualTo(Failure.DISK_FULL);
    assertThat(remote(new Rejection.Precondition("x"))).isEqualTo(Failure.REMOTE_NOT_SERVING);
    assertThat(remote(new Rejection.ShardUnavailable("x"))).isEqualTo(Failure.REMOTE_NOT_SERVING);
    assertThat(remote(new Rejection.Internal("x"))).isEqualTo(Failure.REMOTE_FAILED);
    assertThat(Failure.ofRemote(new TimeoutException())).isEqualTo(Failure.REMOTE_FAILED);
  }

  @Test
  void retriesALocalErrorOnlyIfTheReplicaDoesNotServe() {
    assertThat(Failure.ofLocal(new RejectedException(new Rejection.Precondition("x"))))
        .isEqualTo(Failure.LOCAL_NOT_SERVING);
    assertThat(Failure.ofLocal(new RejectedException(new Rejection.Internal("x"))))
        .isEqualTo(Failure.PERMANENT);
  }

  private static Failure remote(Rejection error) {
    return Failure.ofRemote(new RejectedException(error));
  }
}
