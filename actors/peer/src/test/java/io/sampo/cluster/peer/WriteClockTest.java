package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.BackupsTest.points;
import static io.sampo.cluster.peer.BackupsTest.write;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests writes that one peer forwards to another just after a clock has stepped. */
class WriteClockTest extends ArchiveFixture {
  private final List<SteppingClock> clocks = new ArrayList<>();

  @Override
  InstantSource nodeClock() {
    clocks.add(new SteppingClock(clock));
    return clocks.getLast();
  }

  @Test
  void noStepOfEitherClockFailsAWrite() {
    var node = start(1, 2);
    node.create(2, 1, null);
    write(node, "c", 0, 20, 1);

    long next = 20;
    for (var stepping : clocks) {
      for (long seconds : new long[] {-7, -3600, 3600, 0}) {
        stepping.setError(Duration.ofSeconds(seconds));
        write(node, "c", next, next + 10, 1);
        next += 10;
      }
    }

    assertThat(points(node, "c")).hasSize(100);
  }
}
