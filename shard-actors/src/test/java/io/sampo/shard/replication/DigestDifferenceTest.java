package io.sampo.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.digest.Digest;
import io.sampo.storage.digest.DigestBuilder;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.VectorValue;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DigestDifferenceTest {
  private static final PointId ONE = PointId.num(1);
  private static final PointId TWO = PointId.num(2);

  /** Returns the digest of a replica whose two points have these values. */
  private static Digest digest(float one, float two) {
    var builder = new DigestBuilder();
    builder.add(ONE, Payload.EMPTY, Map.of("", new VectorValue.Dense(new float[] {one})));
    builder.add(TWO, Payload.EMPTY, Map.of("", new VectorValue.Dense(new float[] {two})));
    return builder.digest();
  }

  private static DigestDifference between(Digest own, Digest other) {
    return DigestDifference.lasting(own, other, own, other);
  }

  @Test
  void anInFlightWriteIsNotADiscrepancy() {
    assertThat(
            DigestDifference.lasting(digest(2, 1), digest(1, 1), digest(3, 1), digest(2, 1))
                .isNone())
        .isTrue();
  }

  @Test
  void whatAJoinHasLeftAsItWasIsNotNew() {
    var joined = between(digest(1, 1), digest(2, 1));
    assertThat(joined.since(DigestDifference.NONE).touches(ONE)).isTrue();

    var fresh = between(digest(1, 1), digest(2, 2)).since(joined);

    assertThat(fresh.touches(ONE)).isFalse();
    assertThat(fresh.touches(TWO)).isTrue();
    assertThat(between(digest(1, 1), digest(3, 1)).since(joined).touches(ONE)).isTrue();
  }
}
