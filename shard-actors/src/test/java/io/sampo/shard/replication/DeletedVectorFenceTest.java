package io.sampo.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.SchemaSource;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.schema.VectorVersions;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DeletedVectorFenceTest {
  private static final ReplicaId ID = new ReplicaId(new UUID(1, 1), new ShardId(0));

  private long lastDrop;
  private final SchemaSource schemas =
      _ ->
          Optional.of(
              new ShardSchema(Map.of(), new VectorVersions(9, lastDrop, Map.of()), Map.of()));

  /** The requests that wait for the source, by the catalog index that it must apply. */
  private final Map<Object, CompletableFuture<?>> waiting = new HashMap<>();

  private final ReplicaClient client =
      (ReplicaClient)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {ReplicaClient.class},
              (_, _, arguments) ->
                  waiting.computeIfAbsent(arguments[2], _ -> new CompletableFuture<>()));

  private CompletableFuture<?> awaitSource() {
    return new DeletedVectorFence(schemas, ID)
        .awaitSource(client, new PeerId(2), Duration.ofSeconds(1))
        .toCompletableFuture();
  }

  @Test
  void waitsUntilTheSourceHasAppliedTheLastDeletion() {
    assertThat(awaitSource()).isDone();

    lastDrop = 7;

    assertThat(awaitSource()).isNotDone();
    assertThat(waiting).containsOnlyKeys(7L);
  }

  @Test
  void rejectsPointsThatWereReadBeforeALaterDeletion() {
    var terms = new DeletedVectorFence(schemas, ID).terms();
    assertThat(terms.mayBegin().getAsBoolean()).isTrue();

    lastDrop = 7;

    assertThat(terms.mayBegin().getAsBoolean()).isFalse();
  }
}
