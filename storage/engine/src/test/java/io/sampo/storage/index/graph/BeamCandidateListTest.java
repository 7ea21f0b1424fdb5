package io.sampo.storage.index.graph;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BeamCandidateListTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 7, 100, 1_000})
  void expandsTheBestEntriesOfAllBatchesInOrder(int capacity) {
    var random = new SplittableRandom(capacity);
    var beam = new BeamCandidateList();
    beam.reset(capacity);
    var offered = new ArrayList<Long>();
    var expanded = new HashSet<Integer>();
    for (int round = 0; round < 200; round++) {
      var batch = new long[random.nextInt(40)];
      for (int i = 0; i < batch.length; i++) {
        batch[i] = BeamCandidateList.entry(random.nextInt(-50, 50) / 8f, offered.size());
        offered.add(batch[i]);
      }

      beam.offerAll(batch, batch.length);

      var best =
          offered.stream()
              .sorted(Comparator.reverseOrder())
              .limit(capacity)
              .map(BeamCandidateList::row)
              .toList();
      assertThat(IntStream.range(0, beam.size()).mapToObj(i -> BeamCandidateList.row(beam.get(i))))
          .isEqualTo(best);
      int next = best.stream().filter(row -> !expanded.contains(row)).findFirst().orElse(-1);
      assertThat(beam.expand()).isEqualTo(next);
      expanded.add(next);
    }
  }
}
