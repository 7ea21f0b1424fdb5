package io.sampo.cluster.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.backup.incremental.BaseDamage;
import io.sampo.runtime.ClusterClock;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchivePolicyTest {
  private static final long HOUR = 3_600_000;
  private static final long NOW = 1000 * HOUR;
  private static final ArchivePolicy POLICY = new ArchivePolicy(Duration.ofSeconds(5));

  /** Returns a chain with bases of 1 GiB that are so many milliseconds old. */
  private static Chain chain(long retainSec, long... ages) {
    var bases =
        LongStream.of(ages)
            .mapToObj(age ->
                new Chain.Base("b" + age, NOW - age, NOW - age, 1L << 30, (NOW - age) / 5000, 1))
            .toList();
    var id = new UUID(0, 1);
    return ChainFixtures.withoutSession(id, id, "c", new PeerId(1), retainSec, 0, bases);
  }

  @ParameterizedTest
  @CsvSource({
    // retain_sec, age of the base in seconds, MiB since, reshaped, needs a base
    "604800, 600000, 0, false, false",
    "604800, 86399, 1, false, false",
    "604800, 86400, 1, false, true",
    "3600, 3600, 1, false, true",
    "1, 299, 1, false, false",
    "604800, 60, 511, false, false",
    "604800, 60, 512, false, true",
    "604800, 59, 5000, false, false",
    "604800, 300, 0, true, true"
  })
  void takesABaseToBoundTheReplayAndTheAge(
      long retainSec, long ageSec, long mebibytes, boolean isReshaped, boolean expected) {
    var backlog = new ArchivePolicy.Backlog(mebibytes << 20, isReshaped, false);

    assertThat(POLICY.needsBase(chain(retainSec, ageSec * 1000), backlog, NOW)).isEqualTo(expected);
    assertThat(POLICY.needsBase(chain(retainSec), backlog, NOW)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    // retain_sec, MiB in the base, period in seconds
    "1, 0, 300",
    "3600, 1, 3600",
    "3600, 1024, 86400",
    "3600, 1000000, 604800",
    "2592000, 1000000, 2592000"
  })
  void spacesVacuumsByTheRetentionAndTheSize(long retainSec, long mebibytes, long periodSec) {
    var chain = chain(retainSec);
    var base = new Chain.Base("b", 0, 0, mebibytes << 20, 0, 1);

    assertThat(POLICY.isVacuumDue(chain, base, NOW - periodSec * 999, NOW)).isFalse();
    assertThat(POLICY.isVacuumDue(chain, base, NOW - periodSec * 1001, NOW)).isTrue();
  }

  @Test
  void keepsTheBaseOfTheOldestRetainedMoment() {
    var chain = chain(7200, 9 * HOUR, 3 * HOUR, HOUR);

    var trimmed = ArchivePolicy.trim(chain, at(NOW));

    assertThat(trimmed.bases()).isEqualTo(chain.bases().subList(1, 3));
    assertThat(trimmed.firstChunk()).isEqualTo(chain.bases().get(1).chunk());
    assertThat(ArchivePolicy.trim(chain(60, HOUR), at(NOW)).bases()).hasSize(1);
    var forever = chain(Long.MAX_VALUE, 9 * HOUR, HOUR);
    assertThat(ArchivePolicy.trim(forever, at(NOW))).isEqualTo(forever);
  }

  @Test
  void retainsAnEndedChainFromItsEndAndNotFromItsLastWrite() {
    var chain = chain(7200, 900 * HOUR);

    assertThat(ArchivePolicy.isExpired(chain, at(NOW))).isFalse();
    assertThat(ArchivePolicy.isExpired(chain.ended(NOW - HOUR, "deleted"), at(NOW))).isFalse();
    assertThat(ArchivePolicy.isExpired(chain.ended(NOW - 3 * HOUR, "deleted"), at(NOW))).isTrue();
  }

  @Test
  void aRemovedShardKeyCountsAsAChange() {
    var removal = new ArchivePolicy.Backlog(0, false, true);

    assertThat(POLICY.needsBase(chain(3600, HOUR - 1), removal, NOW)).isFalse();
    assertThat(POLICY.needsBase(chain(3600, HOUR), removal, NOW)).isTrue();
  }

  @Test
  void aDamagedBaseIsReplacedAtOnceAndExpiresNoEarlierOne() {
    var intact = chain(60, 2 * HOUR, HOUR);
    var lost = intact.bases().getLast().with(new BaseDamage("lost", false), null);
    var chain = intact.inspected(List.of(lost), NOW);

    assertThat(POLICY.needsBase(chain, new ArchivePolicy.Backlog(0, false, false), NOW)).isTrue();
    assertThat(ArchivePolicy.trim(chain, at(NOW)).bases())
        .containsExactly(intact.bases().getFirst(), lost);
  }

  @Test
  void keepsAnUnreadableBaseForADay() {
    var intact = chain(604_800, 9 * HOUR, HOUR);
    var unreadable = intact.bases().getFirst().with(new BaseDamage("unreadable", true), null);
    var chain = intact.inspected(List.of(unreadable), NOW);

    assertThat(ArchivePolicy.trim(chain, at(NOW + 23 * HOUR))).isEqualTo(chain);
    assertThat(ArchivePolicy.trim(chain, at(NOW + 25 * HOUR)).bases())
        .containsExactly(intact.bases().getLast());
  }

  private static ClusterClock at(long millis) {
    return ClusterClock.trusting(() -> Instant.ofEpochMilli(millis));
  }
}
