package io.sampo.storage.vector;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.VectorValue.Sparse;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SparseDamageTest {
  private static final int ROUNDS = 2000;
  private static final int VOCABULARY = 30_000;

  private final Random random = new Random(1);

  private Sparse vector(int bound) {
    var indices = random.ints(1, bound).distinct().limit(1 + random.nextInt(12)).sorted().toArray();
    var values = new float[indices.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = random.nextFloat(-1, 4);
    }
    return new Sparse(indices, values);
  }

  private List<Sparse> writes(int bound) {
    return Stream.generate(() -> vector(bound)).limit(2 + random.nextInt(3)).toList();
  }

  /** Returns what a row reads as that stores these vectors one after the other. */
  private static Sparse concatenated(List<Sparse> parts) {
    var words = parts.stream().flatMapToInt(SparseDamageTest::words).toArray();
    var values = new float[words.length / 2];
    for (int i = 0; i < values.length; i++) {
      values[i] = Float.intBitsToFloat(words[values.length + i]);
    }
    return new Sparse(Arrays.copyOf(words, values.length), values);
  }

  private static IntStream words(Sparse vector) {
    return IntStream.concat(
        IntStream.of(vector.indices()),
        IntStream.range(0, vector.values().length)
            .map(i -> Float.floatToRawIntBits(vector.values()[i])));
  }

  @Test
  void recoversTheLastWriteOfVectorsWithSmallIndices() {
    for (int round = 0; round < ROUNDS; round++) {
      var writes = writes(VOCABULARY);
      var damaged = concatenated(writes);

      assertThat(SparseDamage.isDamaged(damaged)).as("round %d", round).isTrue();
      assertThat(SparseDamage.recover(damaged)).as("round %d", round).contains(writes.getLast());
    }
  }

  @Test
  void neverRecoversAWrongValueOfVectorsWithHashedIndices() {
    int recovered = 0;
    for (int round = 0; round < ROUNDS; round++) {
      var writes = writes(Integer.MAX_VALUE);
      var value = SparseDamage.recover(concatenated(writes));

      assertThat(value.orElse(writes.getLast())).as("round %d", round).isEqualTo(writes.getLast());
      recovered += value.isPresent() ? 1 : 0;
    }
    assertThat(recovered).isBetween(1, ROUNDS - 1);
  }

  @Test
  void acceptsValidVectorsEvenWithTinyWeights() {
    for (int round = 0; round < ROUNDS; round++) {
      assertThat(SparseDamage.isDamaged(vector(Integer.MAX_VALUE))).isFalse();
      var small = vector(VOCABULARY);
      small.values()[0] = Float.MIN_VALUE;
      assertThat(SparseDamage.isDamaged(small)).isFalse();
    }
  }
}
