package io.sampo.storage.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OperationSplitterTest {
  private static final long MAX_BYTES = 1_000;
  private static final List<PointId> IDS =
      LongStream.range(0, 1_000).<PointId>mapToObj(PointId::num).toList();

  @Test
  void chunksNameTheSamePointsInTheSameOrderAndAreSmallEnough() {
    var chunks = OperationSplitter.of(new UpdateOperation.DeletePoints(IDS), MAX_BYTES);

    var ids = new ArrayList<PointId>();
    for (var chunk : chunks) {
      assertThat(OperationSizeEstimator.estimateBytes(chunk)).isLessThanOrEqualTo(MAX_BYTES);
      ids.addAll(((UpdateOperation.DeletePoints) chunk).ids());
    }
    assertThat(ids).isEqualTo(IDS);
  }

  @Test
  void eachChunkDoesAllThatTheWholeDoes() {
    var keys = List.of(JsonPath.of("a"), JsonPath.of("b"));

    assertThat(OperationSplitter.of(new UpdateOperation.DeletePayload(IDS, keys), MAX_BYTES))
        .hasSizeGreaterThan(1)
        .allSatisfy(chunk ->
            assertThat(chunk)
                .isInstanceOfSatisfying(
                    UpdateOperation.DeletePayload.class,
                    delete -> assertThat(delete.keys()).isEqualTo(keys)));
  }

  @Test
  void whatIsSmallOrAboutOnePointStaysWhole() {
    var small = new UpdateOperation.ClearPayload(IDS.subList(0, 3));
    var one =
        new UpdateOperation.Upsert(
            List.of(new Point(PointId.num(1), Map.of(), new Payload(new byte[2_000]))));

    assertThat(OperationSplitter.of(small, MAX_BYTES)).containsExactly(small);
    assertThat(OperationSplitter.of(one, MAX_BYTES)).containsExactly(one);
  }
}
