package io.sampo.shard.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class HlcPhysicalClockTest {
  private static final long NOW = Instant.parse("2026-12-01T00:00:00Z").toEpochMilli();
  private static final long YEAR = Duration.ofDays(365).toMillis();
  private static final long SETTLING = HlcPhysicalClock.SETTLING.toMillis();

  private final HlcPhysicalClock time = new HlcPhysicalClock();

  private static long hlt(long millis) {
    return millis << 16;
  }

  @Test
  void aShardWithoutTimestampsFromTheFarFutureUsesTheWallClock() {
    for (long latest : new long[] {0, NOW, NOW + HlcPhysicalClock.TOLERANCE.toMillis()}) {
      assertThat(time.forWrites(hlt(latest), NOW)).isEqualTo(NOW);
      assertThat(time.forTombstones(hlt(latest), NOW)).isEqualTo(NOW);
    }
  }

  @Test
  void replicasDeriveTheSameShiftFromOldAndNewTimestamps() {
    for (long ahead : new long[] {Duration.ofHours(1).toMillis(), YEAR, 100 * YEAR}) {
      long first = new HlcPhysicalClock().forWrites(hlt(NOW + ahead), NOW);

      assertThat(first).isGreaterThan(NOW + ahead);
      assertThat(new HlcPhysicalClock().forWrites(hlt(NOW + ahead), NOW + 5)).isEqualTo(first + 5);
      assertThat(new HlcPhysicalClock().forWrites(hlt(first), NOW + YEAR)).isEqualTo(first + YEAR);
    }
  }

  @Test
  void tombstonesFromTheFutureAgeOnceWritesOfThePreviousEraHaveArrived() {
    long latest = hlt(NOW + YEAR);

    assertThat(time.forTombstones(latest, NOW)).isEqualTo(NOW);
    assertThat(time.forTombstones(latest, NOW + SETTLING - 1)).isEqualTo(NOW + SETTLING - 1);
    assertThat(time.forTombstones(latest, NOW + SETTLING))
        .isEqualTo(NOW + SETTLING + HlcPhysicalClock.ERA_MILLIS);
  }

  @Test
  void theShiftGrowsAtMostOnceAMinute() {
    long first = time.forWrites(hlt(NOW + YEAR), NOW);
    long later = NOW + HlcPhysicalClock.MIN_ERA_AGE.toMillis();

    assertThat(time.forWrites(hlt(first + YEAR), NOW + 1)).isEqualTo(first + 1);
    assertThat(time.forWrites(hlt(first + YEAR), later))
        .isEqualTo(later + 2 * HlcPhysicalClock.ERA_MILLIS);
  }

  @Test
  void theShiftNeverOverflowsATimestamp() {
    assertThat(time.forWrites(Long.MAX_VALUE - 1000, NOW)).isEqualTo(NOW);
  }
}
