package io.sampo.cluster.data.recall;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BeamCurveTest {
  private static final int LIMIT = 10;

  private final Random random = new Random(1);
  private final BeamCurve curve = new BeamCurve();

  /** Adds searches whose expected recall is {@code ceiling * (1 - difficulty / beam)}. */
  private void search(int samples, double difficulty, double ceiling) {
    for (int i = 0; i < samples; i++) {
      var luck = random.doubles(LIMIT).toArray();
      curve.add(
          BeamCurve.measure(
              LIMIT,
              beam ->
                  Arrays.stream(luck).filter(hit -> hit < ceiling * (1 - difficulty / beam)).count()
                      / (double) LIMIT));
    }
  }

  @Test
  void findsABeamJustWideEnoughOnceItHasSamples() {
    search(BeamCurve.MIN_SAMPLES - 1, 2, 1);
    assertThat(curve.beamFor(0.98)).isZero();

    search(1_000, 2, 1);

    assertThat(curve.beamFor(0.98)).isBetween(100, 125);
    assertThat(curve.beamFor(0.9)).isBetween(20, 25);
  }

  @Test
  void forgetsAnIndexThatWasEasierToSearch() {
    search(1_000, 0.2, 1);
    assertThat(curve.beamFor(0.98)).isLessThan(20);

    search(200, 4, 1);

    assertThat(curve.beamFor(0.98)).isBetween(190, 320);
  }

  @Test
  void doesNotInterpolateWhereAScanTakesOver() {
    for (int i = 0; i < 500; i++) {
      curve.add(BeamCurve.measure(LIMIT, beam -> beam < 127 ? 0.8 : 1));
    }

    assertThat(curve.beamFor(0.9)).isEqualTo(128);
  }

  @Test
  void stopsWideningWhereTheTargetIsOutOfReach() {
    search(1_000, 0.2, 0.8);

    assertThat(curve.beamFor(0.98)).isBetween(20, 200);
  }
}
