package io.sampo.shard.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.actor.ReplicaFixture;
import io.sampo.shard.hosting.ReplicaLifecycleState.Stage;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReplicaLifecycleTrackerTest {
  private final ReplicaLifecycleTracker replicas = new ReplicaLifecycleTracker();
  private final ReplicaLifecycleState first = add(1, "a");
  private final ReplicaLifecycleState second = add(2, "b");

  @Test
  void aFolderIsTakenByAnotherReplicaAndNotByItself() {
    assertThat(replicas.isFolderTaken(first)).isFalse();
    var third = add(3, "a");
    assertThat(replicas.isFolderTaken(third)).isTrue();
    assertThat(replicas.isFolderTaken(second)).isFalse();
    replicas.remove(first.id());
    assertThat(replicas.isFolderTaken(third)).isFalse();
  }

  @Test
  void whoWaitsForAFolderIsFoundWhenItsFormerReplicaIsRemoved() {
    var third = add(3, "a");
    second.enter(Stage.WAITING);
    replicas.remove(first.id());
    assertThat(replicas.waitsForFolderOf(first)).as("it does not wait").isEmpty();
    third.enter(Stage.WAITING);
    assertThat(replicas.waitsForFolderOf(first)).containsSame(third);
  }

  @Test
  void listsAllReplicas() {
    assertThat(replicas.all()).containsExactlyInAnyOrder(first, second);
  }

  @Test
  void theOutcomeWaitsForAllOfThem() {
    var outcome = replicas.whenSettled(List.of(first.id(), second.id()));
    first.settle();
    assertThat(outcome).isNotDone();
    second.settle();
    assertThat(outcome).isCompleted();
  }

  @Test
  void theOutcomeFailsWithAReplicaThatFailsOrIsNotHere() {
    var outcome = replicas.whenSettled(List.of(first.id(), second.id()));
    first.settle();
    second.fail(new IllegalStateException("torn"));
    assertThat(outcome.exceptionNow()).hasMessage("torn");

    var unknown = replicas.whenSettled(List.of(id(9)));
    assertThat(unknown.exceptionNow()).isInstanceOf(RejectedException.class);
  }

  private ReplicaLifecycleState add(long number, String folder) {
    var replica =
        new ReplicaLifecycleState(
            new LocalReplicaAssignment(
                id(number), Path.of(folder), ReplicaFixture.config(), ReplicaState.ACTIVE, true));
    replicas.add(replica);
    return replica;
  }

  private static ReplicaId id(long number) {
    return new ReplicaId(new UUID(7, number), new ShardId(0));
  }
}
