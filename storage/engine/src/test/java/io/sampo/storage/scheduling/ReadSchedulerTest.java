package io.sampo.storage.scheduling;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sampo.storage.scheduling.ReadTask.Kind;
import io.sampo.storage.scheduling.ReadTask.Refusal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Runs the scheduler in virtual time. */
class ReadSchedulerTest {
  private static final long MS = 1_000_000;
  private static final long TICK = MS / 10;
  private static final long MINUTE = 60_000 * MS;
  private static final int SLOTS = 2;
  private static final int MAX_PAUSED = 16;
  private static final int MAX_QUEUED = 1_000;

  private final ReadScheduler scheduler = new ReadScheduler(SLOTS, MAX_PAUSED, MAX_QUEUED);
  private final Map<Turn, Read> reads = new HashMap<>();
  private final List<Turn> running = new ArrayList<>();
  private final List<Clients> refused = new ArrayList<>();
  private long now;

  /** Clients of one tenant, each of which sends its next read when the last one has ended. */
  private static final class Clients {
    final int collection;
    final int tenant;
    final long cost;
    IntSupplier values = () -> 0;
    long timeout = MINUTE;
    boolean repeats = true;
    long served;
    long worstWait;
    int done;
    int rejected;
    int expired;

    Clients(int collection, int tenant, long cost) {
      this.collection = collection;
      this.tenant = tenant;
      this.cost = cost;
    }
  }

  private static final class Read {
    final Clients clients;
    long left;
    long slice;

    Read(Clients clients) {
      this.clients = clients;
      left = clients.cost;
    }
  }

  @Test
  void aSmallReadWaitsOneSliceBesideAFloodOfAnotherCollectionOrTenant() {
    var flood = start(64, 1, 0, 500 * MS);
    run(1_000 * MS);
    var collection = new Clients(2, 0, 2 * MS);
    var tenant = new Clients(1, 7, 2 * MS);
    collection.repeats = false;
    tenant.repeats = false;

    for (int i = 0; i < 100; i++) {
      send(i % 2 == 0 ? collection : tenant);
      run(20 * MS + TICK);
    }

    assertThat(List.of(collection.done, tenant.done)).containsOnly(50);
    assertThat(collection.worstWait).isLessThanOrEqualTo(ReadScheduler.SLICE_NANOS);
    assertThat(tenant.worstWait).isLessThanOrEqualTo(ReadScheduler.SLICE_NANOS);
    assertThat(flood.served).isEqualTo(SLOTS * now - 100 * 2 * MS);
  }

  @Test
  void collectionsGetEqualTimeWhateverTheirReadsCostAndTenantsDivideTheirs() {
    var cheap = start(8, 1, 0, 3 * TICK);
    var heavy = start(64, 2, 1, 200 * MS);
    var middle = start(4, 2, 2, 5 * MS);

    run(2_000 * MS);

    assertThat(share(cheap)).isCloseTo(0.5, within(0.02));
    assertThat(share(heavy)).isCloseTo(0.25, within(0.02));
    assertThat(share(middle)).isCloseTo(0.25, within(0.02));
  }

  @Test
  void aSmallReadWaitsOneSliceBesideAFloodOfAnotherPayloadValue() {
    start(64, 1, 0, 500 * MS);
    run(1_000 * MS);
    var small = new Clients(1, 0, 2 * MS);
    small.values = () -> 7;
    small.repeats = false;

    for (int i = 0; i < 50; i++) {
      send(small);
      run(20 * MS + TICK);
    }

    assertThat(small.done).isEqualTo(50);
    assertThat(small.worstWait).isLessThanOrEqualTo(ReadScheduler.SLICE_NANOS);
  }

  @Test
  void thousandsOfPayloadValuesGetOneShareAndLeaveOthersRoomToPause() {
    var varying = new Clients(1, 1, 300 * MS);
    varying.values = new Random(1)::nextInt;
    for (int i = 0; i < MAX_QUEUED; i++) {
      send(varying);
    }
    run(500 * MS);
    varying.served = 0;
    var steady = start(8, 1, 2, 300 * MS);
    var small = new Clients(2, 0, TICK);
    small.repeats = false;

    for (int i = 0; i < 100; i++) {
      send(small);
      run(20 * MS + TICK);
    }

    assertThat(varying.served).isCloseTo(steady.served, within(20 * MS));
    assertThat(small.done).isEqualTo(100);
    assertThat(small.worstWait).isLessThanOrEqualTo(ReadScheduler.SLICE_NANOS);
  }

  @Test
  void anyNumberOfPayloadValuesLeavesRoomForAnotherShardKey() {
    occupy();
    for (int i = 0; i < 10 * MAX_QUEUED; i++) {
      admit(task(client(1, 0, i), Kind.READ, MINUTE));
    }

    assertThat(scheduler.waiting()).isLessThan(2 * MAX_QUEUED);
    assertThat(admit(task(client(1, 1), Kind.READ, MINUTE))).isNull();
  }

  @Test
  void timeUsedAloneIsNotHeldAgainstATenant() {
    var early = start(8, 1, 0, 50 * MS);
    run(5_000 * MS);
    early.served = 0;

    var late = start(8, 2, 0, 50 * MS);
    run(200 * MS);

    assertThat(late.served).isCloseTo(early.served, within(3 * Share.CREDIT_NANOS));
  }

  @Test
  void tenantsThatComeAndGoDoNotStarveOneThatStays() {
    var flood = start(8, 1, 0, 100 * MS);
    for (int tenant = 1; tenant < 10; tenant++) {
      start(1, 1, tenant, 5 * TICK);
    }

    run(2_000 * MS);

    assertThat(share(flood)).isCloseTo(0.1, within(0.03));
  }

  @Test
  void anOverloadIsRejectedAtOnceAndCostsNoThroughput() {
    var flood = new Clients(1, 0, 10 * MS);
    flood.timeout = 1_000 * MS;
    for (int i = 0; i < 600; i++) {
      send(flood);
    }
    var other = start(1, 2, 0, TICK);
    other.timeout = 1_000 * MS;
    run(2_000 * MS);
    flood.expired = 0;
    flood.rejected = 0;
    flood.worstWait = 0;

    run(3_000 * MS);

    assertThat(flood.rejected).isPositive();
    assertThat(flood.expired).isZero();
    assertThat(flood.worstWait).isLessThan(flood.timeout);
    assertThat(other.rejected + other.expired).isZero();
    assertThat(flood.served + other.served).isEqualTo(SLOTS * now);
  }

  @Test
  void aFewSlowReadsDoNotGetPatientOnesRejected() {
    start(SLOTS, 1, 0, 2_000 * MS).repeats = false;
    var quick = start(500, 1, 0, TICK);
    run(1_900 * MS);

    send(quick);

    assertThat(quick.rejected).isZero();
  }

  @Test
  void payloadsGoAheadOfTheirTenantsQueue() {
    var first = occupy();
    admit(task(client(1, 0), Kind.READ, MINUTE));
    var content = task(client(1, 0), Kind.CONTENT, MINUTE);
    admit(content);

    assertThat(requireNonNull(scheduler.finish(first, MS, now)).task).isSameAs(content);
  }

  @Test
  void aFullQueueRejectsOnlyTheTenantThatFilledIt() {
    occupy();
    for (int i = 0; i < MAX_QUEUED; i++) {
      assertThat(admit(task(client(1, 0), Kind.READ, MINUTE))).isNull();
    }

    assertThat(admit(task(client(1, 0), Kind.READ, MINUTE))).isEqualTo(Refusal.FULL);
    assertThat(admit(task(client(1, 0, 1), Kind.READ, MINUTE))).isNull();
    assertThat(admit(task(client(1, 1), Kind.READ, MINUTE))).isNull();
    assertThat(admit(task(client(2, 0), Kind.READ, MINUTE))).isNull();
    assertThat(admit(task(client(1, 0), Kind.FOLLOW_UP, MINUTE))).isNull();
  }

  @Test
  void anyNumberOfTenantsLeavesRoomForAnotherCollection() {
    occupy();
    for (int i = 0; i < 10 * MAX_QUEUED; i++) {
      admit(task(client(1, i), Kind.READ, MINUTE));
    }

    assertThat(scheduler.waiting()).isLessThan(2 * MAX_QUEUED);
    assertThat(admit(task(client(2, 0), Kind.READ, MINUTE))).isNull();
  }

  @Test
  void onlyARequestThatHasNeverRunIsToldToRetry() {
    var begun = occupy().task.ticket();
    admit(task(client(1, 0), Kind.READ, MS));
    admit(task(begun, Kind.READ, 2 * MS));
    admit(task(ReadTicket.ofPeer(new UUID(1, 1), Tenant.NONE), Kind.READ, 3 * MS));
    admit(task(ReadTicket.INTERNAL, Kind.READ, MS));
    admit(task(client(1, 0), Kind.READ, MINUTE));

    assertThat(scheduler.expire(MS)).isEmpty();
    assertThat(scheduler.expire(4 * MS))
        .map(ReadScheduler.Dropped::refusal)
        .containsExactly(Refusal.LATE, Refusal.EXPIRED, Refusal.EXPIRED);
    assertThat(scheduler.waiting()).isEqualTo(2);

    now = 10_000 * MS;
    assertThat(admit(task(client(1, 0), Kind.READ, 1_000 * MS))).isEqualTo(Refusal.LATE);
    assertThat(admit(task(begun, Kind.READ, 1_000 * MS))).isNull();
    assertThat(admit(task(client(1, 0), Kind.READ, -1))).isEqualTo(Refusal.EXPIRED);
  }

  @Test
  void aPausedReadResumesOnlyIfTheRunningOnesStall() {
    var holder = occupy();
    admit(task(client(2, 0), Kind.READ, MINUTE));
    var blocked = requireNonNull(scheduler.offer(holder, MS, 0));

    assertThat(scheduler.resumeIfStalled(holder, ReadScheduler.STALL_NANOS - 1)).isFalse();
    assertThat(scheduler.resumeIfStalled(holder, ReadScheduler.STALL_NANOS)).isTrue();

    admit(task(client(3, 0), Kind.READ, MINUTE));
    assertThat(scheduler.finish(holder, MS, now)).as("it had no slot").isNull();
    assertThat(scheduler.finish(blocked, MS, now)).isNotNull();
  }

  @Test
  void stalledTasksLetOnlyOtherTenantsStartAndAtMostAsManyAsThereAreSlots() {
    occupy();
    admit(task(client(1, 0), Kind.FOLLOW_UP, MINUTE));
    assertThat(scheduler.startIfStalled(MS, MS)).isNull();

    for (int collection = 2; collection < 10; collection++) {
      admit(task(client(collection, 0), Kind.FOLLOW_UP, MINUTE));
    }
    assertThat(scheduler.startIfStalled(MS, MS - 1)).isNull();
    for (int stalls = 1; stalls < 10; stalls++) {
      scheduler.startIfStalled(MS, stalls * MS);
    }

    assertThat(scheduler.running()).isEqualTo(2 * SLOTS);
  }

  @Test
  void aRunningTaskBecomesAReadOnlyIfItOvertakesNone() {
    var turn = occupy();

    assertThat(scheduler.tryReassign(turn, client(2, 0))).isTrue();
    assertThat(scheduler.collections()).isEqualTo(2);
    admit(task(client(3, 0), Kind.READ, MINUTE));
    assertThat(scheduler.tryReassign(turn, client(4, 0))).isFalse();
  }

  @Test
  void everyReadEndsAndLeavesNoState() {
    var random = new Random(1);
    var all = new ArrayList<Clients>();
    for (int i = 0; i < 2_000; i++) {
      var clients =
          new Clients(random.nextInt(5), random.nextInt(20), TICK * (1 + random.nextInt(100)));
      clients.repeats = false;
      clients.timeout = MS * (1 + random.nextInt(500));
      all.add(clients);
      send(clients);
      run(TICK * random.nextInt(30));
    }
    run(2_000 * MS);

    assertThat(all).allMatch(one -> one.done + one.rejected + one.expired == 1);
    assertThat(all).anyMatch(one -> one.rejected > 0).anyMatch(one -> one.expired > 0);
    assertThat(List.of(scheduler.running(), scheduler.waiting(), scheduler.collections()))
        .containsOnly(0);
  }

  private static ReadTicket client(int collection, int tenant) {
    return client(collection, tenant, 0);
  }

  private static ReadTicket client(int collection, int keys, int values) {
    return ReadTicket.ofClient(new UUID(1, collection), new Tenant(keys, values));
  }

  private ReadTask task(ReadTicket ticket, Kind kind, long timeout) {
    return new ReadTask(ticket, kind, now + timeout, () -> {}, _ -> {});
  }

  private @Nullable Refusal admit(ReadTask task) {
    return scheduler.admit(scheduler.open(task, now));
  }

  /** Fills all slots with reads of one tenant, and returns one of them. */
  private Turn occupy() {
    for (int i = 1; i < SLOTS; i++) {
      admit(task(client(1, 0), Kind.READ, MINUTE));
    }
    var turn = scheduler.open(task(client(1, 0), Kind.READ, MINUTE), now);
    scheduler.admit(turn);
    return turn;
  }

  private Clients start(int number, int collection, int tenant, long cost) {
    var clients = new Clients(collection, tenant, cost);
    for (int i = 0; i < number; i++) {
      send(clients);
    }
    return clients;
  }

  private void send(Clients clients) {
    var ticket = client(clients.collection, clients.tenant, clients.values.getAsInt());
    var task = new ReadTask(ticket, Kind.READ, now + clients.timeout, () -> {}, _ -> {});
    var turn = scheduler.open(task, now);
    if (scheduler.admit(turn) != null) {
      clients.rejected++;
      refused.add(clients);
      return;
    }
    reads.put(turn, new Read(clients));
    if (turn.state == Turn.State.RUNNING) {
      running.add(turn);
    }
  }

  private void run(long nanos) {
    for (long end = now + nanos; now < end; ) {
      now += TICK;
      scheduler.expire(now).forEach(dropped -> expire(dropped.task()));
      List.copyOf(running).forEach(this::tick);
      if (now % (100 * MS) == 0) {
        var retrying = refused.stream().filter(clients -> clients.repeats).toList();
        refused.clear();
        retrying.forEach(this::send);
      }
      assertThat(running.size()).isEqualTo(Math.min(SLOTS, reads.size()));
    }
    assertThat(reads.keySet())
        .filteredOn(turn -> turn.state == Turn.State.PAUSED)
        .hasSizeLessThanOrEqualTo(MAX_PAUSED);
  }

  private void expire(ReadTask task) {
    var turn = reads.keySet().stream().filter(one -> one.task.equals(task)).findAny().orElseThrow();
    var clients = requireNonNull(reads.remove(turn)).clients;
    clients.expired++;
    refused.add(clients);
  }

  private void tick(Turn turn) {
    var read = requireNonNull(reads.get(turn));
    var clients = read.clients;
    clients.served += TICK;
    read.left -= TICK;
    read.slice += TICK;
    if (read.left > 0 && read.slice < ReadScheduler.SLICE_NANOS) {
      return;
    }
    var next =
        read.left > 0
            ? scheduler.offer(turn, read.slice, now)
            : scheduler.finish(turn, read.slice, now);
    read.slice = 0;
    running.remove(turn);
    if (next != null) {
      running.add(next);
    }
    if (read.left == 0) {
      reads.remove(turn);
      clients.done++;
      clients.worstWait = Math.max(clients.worstWait, now - turn.submittedNanos - clients.cost);
      if (clients.repeats) {
        send(clients);
      }
    }
  }

  private double share(Clients clients) {
    return (double) clients.served / (SLOTS * now);
  }
}
