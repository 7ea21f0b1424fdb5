package io.sampo.node.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.PointId;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SeenIdsTest {
  @Test
  void findsEveryRepeatAndMistakesFewNewIds() {
    var seen = new SeenIds(100_000);
    var ids = LongStream.range(0, 100_000).mapToObj(PointId::num).toList();

    assertThat(ids.stream().filter(seen::add).count()).isLessThan(50);
    assertThat(ids.stream().filter(seen::add).count()).isEqualTo(ids.size());
  }
}
