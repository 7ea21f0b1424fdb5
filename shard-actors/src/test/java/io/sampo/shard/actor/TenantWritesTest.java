package io.sampo.shard.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.wal.PendingUpdate;
import io.sampo.storage.engine.SegmentedShard;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.memory.PageCache;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which updates wait for another tenant's heavy work in their shard, and which do not. */
class TenantWritesTest {
  private static final int LARGE_POINTS = 3000;
  private static final Condition LARGE = is("tenant", "large");
  private static final Condition SMALL = is("tenant", "small");
  private static final Condition DONE = is("state", "done");
  private static final Deadline LATE = Deadline.in("test", Duration.ofDays(1));

  private final ReplicaFixture fixture = new ReplicaFixture();
  private final Queue<Runnable> builds = new ArrayDeque<>();
  private final List<String> applied = new ArrayList<>();
  private SegmentedShard engine;
  private LocalReplica replica;
  private UpdateBatcher batcher;
  private long logged;

  @BeforeEach
  void fill(@TempDir Path folder) {
    var time = InstantSource.fixed(Instant.EPOCH);
    var settings =
        new EngineSettings(
            LocalDisk.INSTANCE,
            Runnable::run,
            1,
            Runnable::run,
            _ -> {},
            _ -> {},
            1,
            4096,
            1 << 20,
            time,
            () -> false,
            MemoryBudget.unlimited(),
            new PageCache(() -> 1L << 40, (_, _) -> 0, _ -> {}, () -> 0),
            UUID::randomUUID,
            _ -> {});
    engine = SegmentedShard.open(folder, ReplicaFixture.config(), settings);
    for (var operation :
        List.of(
            new UpdateOperation.CreateFieldIndex(
                JsonPath.of("tenant"),
                new FieldSchema(
                    FieldSchema.FieldType.KEYWORD,
                    true,
                    new FieldSchema.Params(
                        null, null, null, true, null, null, null, null, null, null))),
            upsert(0, LARGE_POINTS, "large"),
            upsert(LARGE_POINTS, LARGE_POINTS + 2, "small"))) {
      engine.apply(++logged, stamp(), operation);
    }
    replica = fixture.open(engine, builds::add);
    replica.worker().begin();
    batcher =
        new UpdateBatcher(
            replica,
            (_, _) -> Long.MAX_VALUE,
            time,
            () -> {},
            resolution -> log(batcher.resolved(resolution)));
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @Test
  void updatesOfOtherPointsOvertakeAnUpdateByFilter() {
    set("large", "state", "done", LARGE);
    submit("upsert", upsert(LARGE_POINTS + 2, LARGE_POINTS + 3, "small"));
    set("by filter", "state", "done", SMALL);
    delete("by the changed key", SMALL, DONE);
    fixture.work();

    assertThat(applied).containsExactly("upsert", "by filter", "by the changed key", "large");
    assertThat(find(DONE)).hasSize(LARGE_POINTS);
    assertThat(find(SMALL)).isEmpty();
  }

  @Test
  void anUpdateOfTheSamePointsWaitsAndSoDoLaterOnes() {
    delete("large", LARGE);
    submit("same", upsert(LARGE_POINTS - 1, LARGE_POINTS, "small"));
    submit("other", upsert(LARGE_POINTS, LARGE_POINTS + 1, "small"));
    fixture.work();

    assertThat(applied).containsExactly("large", "same", "other");
  }

  @Test
  void aFilterSeesAllOfAnEarlierUpdate() {
    set("first", "state", "done", LARGE);
    set("within its tenant", "tenant", "small", LARGE, DONE);
    var last = new Condition.HasId(Set.of(PointId.num(LARGE_POINTS - 1)));
    delete("in the new tenant", SMALL, last);
    fixture.work();

    assertThat(find(SMALL, DONE)).hasSize(LARGE_POINTS - 1);
  }

  @Test
  void aBarrierHoldsUpNoUpdateAndEndsAfterTheLongOne() {
    submit("large", new UpdateOperation.DeletePoints(find(LARGE)));
    replica.worker().runWhenApplied(() -> applied.add("barrier saw " + find(LARGE).size()));
    submit("small", upsert(LARGE_POINTS, LARGE_POINTS + 1, "small"));
    fixture.work();

    assertThat(applied).startsWith("small").contains("barrier saw 0");
  }

  @Test
  void noUpdateOvertakesAFlush() {
    submit("large", new UpdateOperation.DeletePoints(find(LARGE)));
    replica.worker().runAfterPending(() -> applied.add("flush"));
    submit("small", upsert(LARGE_POINTS, LARGE_POINTS + 1, "small"));
    fixture.work();

    assertThat(applied).containsExactly("large", "flush", "small");
  }

  @Test
  void aMissingPointInAnyPartIsReported() {
    var ids = find(LARGE);
    submit("delete", new UpdateOperation.DeletePoints(List.of(PointId.num(7))));
    var result = submit("clear", new UpdateOperation.ClearPayload(ids));
    fixture.work();

    assertThat(result.exceptionNow()).hasMessageContaining("No point with id 7");
    assertThat(find(LARGE)).isEmpty();
  }

  @Test
  void onlyAFilterOnItsFieldWaitsForAnIndex() {
    submit(
        "index",
        new UpdateOperation.CreateFieldIndex(
            JsonPath.of("state"), FieldSchema.of(FieldSchema.FieldType.KEYWORD)));
    set("other field", "state", "done", SMALL);
    delete("its field", DONE);
    fixture.work();

    assertThat(applied).containsExactly("index", "other field");
    assertThat(replica.stats().isOutdated()).isTrue();
    builds.remove().run();
    fixture.work();
    assertThat(applied).endsWith("its field");
    assertThat(replica.stats().isOutdated()).isFalse();
  }

  private static Condition is(String key, String value) {
    return Condition.Field.match(key, new Condition.Match.Keyword(value));
  }

  private static UpdateOperation upsert(long from, long to, String tenant) {
    var payload = Payloads.encode(Map.of("tenant", tenant));
    return new UpdateOperation.Upsert(
        LongStream.range(from, to)
            .mapToObj(id -> new Point(PointId.num(id), Map.of(), payload))
            .toList());
  }

  private List<PointId> find(Condition... conditions) {
    return engine.view().readSync(new ShardReadRequest.MatchingIds(Filter.must(conditions)), LATE);
  }

  private void set(String name, String key, String value, Condition... where) {
    var payload = Payloads.encode(Map.of(key, value));
    var request =
        new UpdateRequest.SetPayload(
            payload, new PointSelector.Matching(Filter.must(where)), null, null);
    submit(
        name,
        new ReplicaWriteRequest.Conditional(
            (_, _) ->
                new ReplicaWriteRequest.Resolved(
                    new UpdateOperation.SetPayload(find(where), payload, null)),
            null,
            request));
  }

  private void delete(String name, Condition... where) {
    var request = new UpdateRequest.Delete(new PointSelector.Matching(Filter.must(where)), null);
    submit(
        name,
        new ReplicaWriteRequest.Conditional(
            (_, _) ->
                new ReplicaWriteRequest.Resolved(new UpdateOperation.DeletePoints(find(where))),
            null,
            request));
  }

  private CompletableFuture<Long> submit(String name, UpdateOperation operation) {
    return submit(name, new ReplicaWriteRequest.Resolved(operation));
  }

  private CompletableFuture<Long> submit(String name, ReplicaWriteRequest draft) {
    var update = ReplicaFixture.update(draft);
    update.applied().thenRun(() -> applied.add(name));
    replica.queue().offer(update);
    log(batcher.next());
    return update.applied();
  }

  /** Stands in for the replica's actor, with a WAL that takes no time. */
  private void log(List<PendingUpdate> first) {
    for (var batch = first; !batch.isEmpty(); batch = batcher.next()) {
      for (var update : batch) {
        var operation = ((ReplicaWriteRequest.Resolved) update.draft()).update();
        replica.worker().apply(new OperationLogged(++logged, stamp(), operation), update);
      }
    }
  }

  private Stamp stamp() {
    return new Stamp(ReplicaFixture.SELF, 1, logged, logged << 16);
  }
}
