package io.sampo.cluster.data.remote.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.data.routing.write.PointsMovedException;
import io.sampo.storage.engine.ImageSource.Chunk;
import io.sampo.transfer.files.FileTransferProgress;
import io.sampo.transfer.model.StepResult;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The wire responses that efaf6ca sends and expects for each typed result. */
class ShardResponseMapperTest {
  private static final ShardResponse TRUE = new ShardResponse.Flag(true);
  private static final ShardResponse FALSE = new ShardResponse.Flag(false);

  private static <R> void assertMaps(ShardRequest<R> request, R result, ShardResponse wire) {
    assertThat(request.responseType().encode(result)).isEqualTo(wire);
    assertThat(request.responseType().decode(wire)).isEqualTo(result);
  }

  @Test
  void anIncompleteStepIsToBeRepeated() {
    for (var step :
        List.<ShardRequest<StepResult>>of(
            new ReplicationRequest.PointCopy(1, 2),
            new ReplicationRequest.PointJoin(1, 2),
            new TransferRequest.TakeFiles(1, 2),
            new TransferRequest.SendChosen(1, 2, 3, ""),
            new TransferRequest.GivePoints(1),
            new TransferRequest.Clean())) {
      assertMaps(step, StepResult.DONE, TRUE);
      assertMaps(step, StepResult.MORE, FALSE);
    }
  }

  @Test
  void anIncompletePullReportsATruncatedWal() {
    assertMaps(new ReplicationRequest.Pull(1), StepResult.DONE, TRUE);
    assertMaps(new ReplicationRequest.Pull(1), StepResult.WAL_TRUNCATED, FALSE);
  }

  @Test
  void noDownloadTravelsAsZeros() {
    var request = new TransferRequest.GetProgress();
    assertMaps(request, Optional.empty(), new ShardResponse.Downloaded(0, 0, 0, null));
    assertMaps(
        request,
        Optional.of(new FileTransferProgress(1, 2, 3, Optional.of("why"))),
        new ShardResponse.Downloaded(1, 2, 3, "why"));
  }

  @Test
  void movedPointsFailAWrite() {
    assertThatThrownBy(() -> ShardResponseMapper.UPDATE.decode(new ShardResponse.Moved()))
        .isInstanceOf(PointsMovedException.class);
  }

  @Test
  void aChunkRequestHasTheReleasedLayout() {
    var request = new FileChunkRequest(1, new Chunk("f", 2, 3));
    assertThat(HexFormat.of().formatHex(request.encode()))
        .isEqualTo("0000000000000001" + "0000000000000002" + "00000003" + "66");
    assertThat(FileChunkRequest.decode(request.encode())).isEqualTo(request);
  }
}
