package io.sampo.cluster.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.cluster.TransferProgress.Records;
import io.sampo.shard.model.ReplicaState;
import io.sampo.transfer.files.FileTransferProgress;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TransferProgressTest {
  private static final Duration TOOK = Duration.ofMillis(830);

  @Test
  void copiedPointsAreCountedAndTheRestIsForeseen() {
    assertThat(streamed(Optional.of(new Records(500, 2000))))
        .isEqualTo("transferring (0.83s) | Transferring records (500/2000), ETA: 2.49s");
    assertThat(streamed(Optional.of(new Records(0, 2000))))
        .isEqualTo("transferring (0.83s) | Transferring records (0/2000)");
    assertThat(streamed(Optional.of(new Records(2000, 2000))))
        .isEqualTo("finalizing (0.83s) | Transferring records (2000/2000), ETA: 0.00s");
  }

  @Test
  void aPeerThatDoesNotSayLeavesTheStage() {
    assertThat(streamed(Optional.empty())).isEqualTo("transferring (0.83s)");
  }

  @Test
  void whatComesFromTheLogIsNotCountedInPoints() {
    var points = Optional.of(new Records(5, 5));
    assertThat(
            TransferProgress.of(TransferMethod.WAL_DELTA, ReplicaState.RECOVERY, TOOK, points)
                .comment())
        .isEqualTo("transferring (0.83s)");
    assertThat(
            TransferProgress.of(TransferMethod.WAL_DELTA, ReplicaState.PARTIAL, TOOK, points)
                .comment())
        .isEqualTo("syncing queued updates (0.83s)");
  }

  @Test
  void filesAreCountedInBytesWithWhatWentWrong() {
    assertThat(files(0, 0, 0)).isEqualTo("transferring (0.83s)");
    assertThat(files(0, 290_000_000, 0))
        .isEqualTo("transferring (0.83s) | Transferring files (0.0/290.0 MB)");
    assertThat(files(100_000_000, 300_000_000, 2))
        .isEqualTo(
            "transferring (0.83s) | Transferring files (100.0/300.0 MB), 120.5 MB/s, ETA: 1.66s"
                + " | failed 2 times: the link is broken");
  }

  private static String files(long bytes, long of, int failures) {
    var reason = failures == 0 ? Optional.<String>empty() : Optional.of("the link is broken");
    var come = new FileTransferProgress(bytes, of, failures, reason);
    return TransferProgress.ofFiles(ReplicaState.RECOVERY, TOOK, Optional.of(come)).comment();
  }

  private static String streamed(Optional<Records> records) {
    return TransferProgress.of(TransferMethod.STREAM_RECORDS, ReplicaState.PARTIAL, TOOK, records)
        .comment();
  }
}
