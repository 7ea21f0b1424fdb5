package io.sampo.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.schema.Distance;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RowCodesTest {
  private static final int ROWS = 1000;

  private static RowCodes codes() {
    return new RowCodes(4, Distance.DOT, row -> new float[] {row % 3, row % 5, row % 7, row % 11});
  }

  @Test
  void codesMadeInStepsAreThoseMadeAtOnce() {
    var stepped = codes();
    assertThat(stepped.catchUp(ROWS, 0)).isFalse();
    assertThat(IntStream.range(0, ROWS).anyMatch(_ -> stepped.catchUp(ROWS, 0))).isTrue();
    assertThat(stepped.upTo(ROWS).memory().mismatch(codes().upTo(ROWS).memory())).isEqualTo(-1);
  }
}
