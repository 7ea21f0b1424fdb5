package io.sampo.shard.residency;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.actor.ReplicaFixture;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ResidencySchedulerTest implements ResidencyScheduler.Usage {
  private static final Duration IDLE = Duration.ofMinutes(1);

  private final Map<ReplicaId, Duration> unused = new HashMap<>();
  private final Set<ReplicaId> busy = new HashSet<>();
  private final Set<ReplicaId> pinned = new HashSet<>();
  private final Set<ReplicaId> large = new HashSet<>();
  private final ResidencyScheduler scheduler =
      new ResidencyScheduler(new ResidencySettings(IDLE, 4), this);

  @Override
  public long unusedNanos(ReplicaId id) {
    return unused.getOrDefault(id, Duration.ZERO).toNanos();
  }

  @Override
  public boolean mayClose(ReplicaId id) {
    return !busy.contains(id);
  }

  @Override
  public boolean isPinned(ReplicaId id) {
    return pinned.contains(id);
  }

  @Override
  public long bytes(ReplicaId id) {
    return large.contains(id) ? ResidencyScheduler.LARGE_BYTES + 1 : 1;
  }

  private static ReplicaId id(int shard) {
    return new ReplicaId(ReplicaFixture.ID.collection(), new ShardId(shard));
  }

  private ReplicaId open(int shard, Duration unusedFor) {
    scheduler.opens(id(shard));
    scheduler.started(id(shard));
    unused.put(id(shard), unusedFor);
    return id(shard);
  }

  @Test
  void closesIdleReplicasUnlessTheyAreBusyPinnedOrLarge() {
    var idle = open(0, IDLE);
    busy.add(open(1, IDLE));
    pinned.add(open(2, IDLE.multipliedBy(100)));
    large.add(open(3, IDLE.multipliedBy(9)));

    scheduler.tick(false);
    assertThat(scheduler.evict()).containsExactly(idle);

    unused.put(id(3), IDLE.multipliedBy(10));
    scheduler.tick(false);
    assertThat(scheduler.evict()).containsExactly(id(3));
  }

  @Test
  void opensOneOutdatedReplicaAtATimeWhileRequestsWait() {
    IntStream.range(0, 10).forEach(shard -> scheduler.enqueue(id(shard), true));
    scheduler.enqueueOutdated(id(100));
    scheduler.enqueueOutdated(id(101));

    var admitted = IntStream.range(0, 6).mapToObj(_ -> scheduler.admit().orElseThrow()).toList();
    assertThat(admitted).contains(id(100)).doesNotContain(id(101));

    scheduler.started(id(100));
    assertThat(scheduler.admit()).contains(id(101));
  }

  @Test
  void closesSoonerUnderMemoryPressure() {
    large.add(open(0, ResidencyScheduler.IDLE_UNDER_PRESSURE));
    open(1, Duration.ofSeconds(1));

    scheduler.tick(false);
    assertThat(scheduler.evict()).isEmpty();
    scheduler.tick(true);
    assertThat(scheduler.evict()).containsExactly(id(0));
  }

  @Test
  void makesRoomByClosingTheLeastRecentlyUsedReplica() {
    IntStream.range(0, 4).forEach(shard -> open(shard, Duration.ofSeconds(shard)));
    busy.add(id(3));
    scheduler.enqueue(id(4), true);

    assertThat(scheduler.evict()).containsExactly(id(2));
    assertThat(scheduler.admit()).isEmpty();
    scheduler.remove(id(2));
    assertThat(scheduler.admit()).contains(id(4));
  }

  @Test
  void exceedsTheLimitIfNoReplicaCanClose() {
    IntStream.range(0, 4).forEach(shard -> busy.add(open(shard, IDLE)));
    scheduler.enqueue(id(4), true);

    assertThat(scheduler.evict()).isEmpty();
    assertThat(scheduler.admit()).contains(id(4));
  }

  @Test
  void retriesAReplicaThatCouldNotCloseOnlyAfterATick() {
    IntStream.range(0, 5).forEach(shard -> busy.add(open(shard, Duration.ZERO)));
    busy.remove(id(0));
    scheduler.evict().forEach(scheduler::kept);

    assertThat(scheduler.evict()).isEmpty();
    scheduler.tick(false);
    assertThat(scheduler.evict()).containsExactly(id(0));
  }

  @Test
  void aRequestDoesNotWaitForAllShardsOfAnEarlierOne() {
    IntStream.range(0, 100).forEach(shard -> scheduler.enqueue(id(shard), true));

    assertThat(List.of(scheduler.admit(), scheduler.admit()))
        .containsExactlyInAnyOrder(Optional.of(id(0)), Optional.of(id(99)));
  }

  @Test
  void requestsOvertakeBackgroundWorkAndFewReplicasOpenAtOnce() {
    IntStream.range(0, 100).forEach(shard -> scheduler.enqueue(id(shard), false));
    scheduler.enqueue(id(99), true);

    var admitted =
        Stream.generate(scheduler::admit)
            .takeWhile(Optional::isPresent)
            .map(Optional::orElseThrow)
            .toList();

    assertThat(admitted).startsWith(id(99), id(0)).hasSize(ResidencyScheduler.MAX_OPENING);
  }
}
