package io.sampo.shard.actor;

import static io.sampo.shard.actor.ReplicaFixture.update;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.shard.model.WriteTag;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.residency.SettingsHash;
import io.sampo.shard.wal.PendingUpdate;
import io.sampo.shard.wal.UpdateQueue;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.schema.VectorVersions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SchemaReconcilerTest {
  private static final ShardSchema SCHEMA =
      new ShardSchema(
          Map.of("v", new VectorShape.Dense(1, Distance.DOT, false, null)),
          new VectorVersions(5, 0, Map.of("v", 5L)),
          Map.of());

  private final ReplicaFixture fixture = new ReplicaFixture();
  private final UpdateQueue queue = fixture.replica.queue();
  private final SchemaReconciler reconciler = new SchemaReconciler(fixture.replica, (_, _) -> 1);

  private static UpdateOperation upsert(String vector) {
    var vectors = Map.<String, VectorValue>of(vector, new VectorValue.Dense(new float[] {1}));
    return new UpdateOperation.Upsert(List.of(new Point(PointId.num(1), vectors, Payload.EMPTY)));
  }

  private static PendingUpdate copy(long version) {
    return PendingUpdate.of(
        ReplicaFixture.copied(1),
        false,
        WriteTerms.NONE.withTag(WriteTag.NONE.withVectorVersion(version)));
  }

  @Test
  void tagsValidUpdatesAndRejectsOthers() {
    reconciler.assume(SCHEMA);

    assertThat(reconciler.admit(upsert("v"), WriteTag.NONE).vectorVersion()).isEqualTo(5);
    assertThatThrownBy(() -> reconciler.admit(upsert("w"), WriteTag.NONE))
        .hasMessageContaining("Not existing vector name");
  }

  @Test
  void updateOfLaterVersionWaitsInOrder() {
    var early = copy(5);
    var next = update(ReplicaFixture.upsert(2));
    queue.offer(early);
    queue.offer(next);
    assertThat(queue.takeGroup()).isEmpty();
    assertThat(queue.hasMore()).isFalse();

    reconciler.assume(SCHEMA);

    assertThat(queue.removeIfEarly(early)).isFalse();
    assertThat(queue.takeGroup()).containsExactly(early, next);
  }

  @Test
  void removingAnEarlyUpdateReleasesTheOthers() {
    var early = copy(5);
    var next = update(ReplicaFixture.upsert(2));
    queue.offer(early);
    queue.offer(next);

    assertThat(queue.removeIfEarly(early)).isTrue();

    assertThat(queue.takeGroup()).containsExactly(next);
  }

  /** Another value would open every closed replica after an upgrade. */
  @Test
  void settingsHashIsAsReleased() {
    assertThat(SettingsHash.of(ReplicaFixture.config())).isEqualTo(-6304580044936835253L);
  }
}
