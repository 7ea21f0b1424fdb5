package io.sampo.cluster.data.resharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests the stamps that each shard holds for a point that reshardings move repeatedly. */
class MigratedPointVersionAdjusterTest {
  private static final int SHARDS = 3;
  private static final String KEY = "k";

  private final PointWriteTimestamps[] known = new PointWriteTimestamps[SHARDS];
  private int owner;
  private long time = 1000;
  private long resharding;

  /** True if the point is expected to exist: its last put came after its last delete. */
  private boolean alive;

  private boolean keyWritten;

  private static ReplicatedPoint state(PointWriteTimestamps stamps) {
    return ReplicatedPoint.of(PointId.num(1), stamps);
  }

  private Stamp now() {
    time = Math.max(time + 1, known[owner].latest().hlt() + 1);
    return new Stamp(new PeerId(1), 1, time, time);
  }

  private void write(PointWriteTimestamps stamps) {
    known[owner] = known[owner].joined(stamps);
  }

  /**
   * Delivers copies of the point in reverse order, since copies may be duplicated and reordered.
   */
  private void give(int to, List<PointWriteTimestamps> sent) {
    for (var stamps : sent.reversed()) {
      known[to] =
          known[to].joined(MigratedPointVersionAdjuster.given(state(stamps), resharding).stamps());
    }
  }

  private void forget(int shard) {
    if (known[shard].alive()) {
      known[shard] =
          known[shard].joined(MigratedPointVersionAdjuster.forgotten(state(known[shard])).stamps());
    }
  }

  private void step(SplittableRandom random) {
    switch (random.nextInt(5)) {
      case 0 -> {
        write(PointWriteTimestamps.put(now()));
        alive = true;
        keyWritten = false;
      }
      case 1 -> {
        write(PointWriteTimestamps.deleted(now()));
        alive = false;
      }
      case 2 -> {
        if (alive) {
          var at = now();
          write(PointWriteTimestamps.keys(List.of(KEY), at));
          keyWritten = true;
        }
      }
      default -> {
        resharding++;
        int to = (owner + 1 + random.nextInt(SHARDS - 1)) % SHARDS;
        var first = known[owner];
        if (alive && random.nextBoolean()) {
          write(PointWriteTimestamps.keys(List.of(KEY), now()));
          keyWritten = true;
        }
        give(to, List.of(first, known[owner]));
        if (random.nextInt(3) == 0) { // the resharding is aborted
          forget(to);
        } else {
          int before = owner;
          owner = to;
          forget(before);
          give(to, List.of(known[before])); // the last stage is retried
        }
      }
    }
  }

  @Test
  void theOwnerAloneHasThePointWheneverItHasGone() {
    for (long seed = 0; seed < 300; seed++) {
      var random = new SplittableRandom(seed);
      Arrays.fill(known, PointWriteTimestamps.UNKNOWN);
      alive = false;
      keyWritten = false;
      for (int i = 0; i < 60; i++) {
        step(random);
        for (int shard = 0; shard < SHARDS; shard++) {
          assertThat(known[shard].alive())
              .as("seed %d, step %d, shard %d of owner %d", seed, i, shard, owner)
              .isEqualTo(alive && shard == owner);
        }
        if (alive) {
          assertThat(known[owner].ofKey(KEY).isAfter(known[owner].existence()))
              .as("whether its key was written since, seed %d, step %d", seed, i)
              .isEqualTo(keyWritten);
        }
      }
    }
  }
}
