package io.sampo.storage.index.sparse;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BlockScoresTest {
  private static final int FIRST = 1_001;
  private static final int LAST = FIRST + BlockScores.ROWS - 1;

  private final BlockScores block = new BlockScores();

  private List<Integer> marked() {
    return IntStream.generate(block::pollMarked).takeWhile(row -> row >= 0).boxed().toList();
  }

  @Test
  void marksTheRowsThatReachTheThresholdInOrder() {
    block.reset(FIRST, 3);
    block.add(LAST, 4);
    block.add(FIRST + 70, 2);
    block.add(FIRST, 1);
    block.add(FIRST, 2);

    assertThat(marked()).containsExactly(FIRST, LAST);
    assertThat(block.sum(FIRST)).isEqualTo(3);
  }

  @Test
  void aNegativeThresholdMarksOnlyRowsWithPostings() {
    block.reset(FIRST, -3);
    block.add(FIRST + 1, -2);
    block.add(FIRST + 2, -4);

    assertThat(marked()).containsExactly(FIRST + 1);
  }

  @Test
  void theNextBlockStartsEmpty() {
    block.reset(0, 1);
    block.add(5, 2);
    block.add(600, 2);
    block.add(700, 2);
    assertThat(List.of(block.pollMarked(), block.pollMarked())).containsExactly(5, 600);

    block.reset(FIRST, 1);
    block.add(FIRST + 5, 1);

    assertThat(marked()).containsExactly(FIRST + 5);
    assertThat(block.sum(FIRST + 5)).isEqualTo(1);
  }
}
