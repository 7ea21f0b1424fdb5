package io.sampo.transfer.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.StepResult;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.model.TransferMethod;
import io.sampo.transfer.port.ShardTransferClusterClient;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the Pekko behavior of each transfer method against a scripted port. */
class TransferActorsTest {
  private static final ReplicaId SHARD = new ReplicaId(new UUID(0, 1), new ShardId(3));
  private static final PeerId SOURCE = new PeerId(1);
  private final RuntimeException error = new IllegalStateException("peer 2 is down");

  private final List<String> calls = new ArrayList<>();
  private final Map<String, Queue<Object>> script = new HashMap<>();
  private final ShardTransferClusterClient port =
      (ShardTransferClusterClient)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {ShardTransferClusterClient.class},
              (_, method, arguments) -> {
                if (method.getName().equals("activePeers")) {
                  return List.of(SOURCE, new PeerId(5));
                }
                return call(
                    Stream.concat(
                            Stream.of(method.getName()),
                            Stream.of(arguments).skip(1).map(String::valueOf))
                        .collect(Collectors.joining(" ")));
              });

  private CompletionStage<StepResult> call(String name) {
    calls.add(name);
    var next = script.getOrDefault(name, new ArrayDeque<>()).poll();
    if (next instanceof Throwable failure) {
      return CompletableFuture.failedFuture(failure);
    }
    if (next instanceof StepResult result) {
      return CompletableFuture.completedFuture(result);
    }
    // Operations without a result complete with null.
    return CompletableFuture.completedFuture(
        name.matches("(copyPoints|copyFiles|replay|send|migrate).*") ? StepResult.DONE : null);
  }

  private void script(String call, Object... results) {
    script.put(call, new ArrayDeque<>(List.of(results)));
  }

  private static Transfer transfer(TransferMethod method, Optional<Transfer.Selection> selection) {
    return new Transfer(7, "books", SHARD, SOURCE, new PeerId(2), method, selection);
  }

  private void run(TransferMethod method, ReplicaState target) {
    run(ReplicaTransferActor.of(transfer(method, Optional.empty()), target, port));
  }

  /** Delivers messages and fires timers until the actor stops. */
  private void run(TransferActor actor) {
    var kit = BehaviorTestKit.create(actor.behavior());
    while (kit.isAlive()) {
      for (var effect : kit.getAllEffects()) {
        if (effect instanceof Effect.TimerScheduled<?> timer) {
          calls.add("wait " + timer.duration().toSeconds());
          timer.send().apply();
        }
      }
      kit.runOne();
    }
  }

  private static List<String> withCatchUp(String... first) {
    return Stream.concat(
            Stream.of(first),
            Stream.of(
                "awaitActiveReplicas",
                "recoverTargetWrites",
                "replayWal 1",
                "replayWal 5",
                "finish"))
        .toList();
  }

  @Test
  void walDeltaReplaysTheWalBeforeAndAfterWritesAreEnabled() {
    run(TransferMethod.WAL_DELTA, ReplicaState.RECOVERY);
    assertThat(calls).isEqualTo(withCatchUp("replayWal 1", "enableWrites"));
  }

  @Test
  void walDeltaFallsBackToASnapshot() {
    script("replayWal 1", StepResult.WAL_TRUNCATED);
    run(TransferMethod.WAL_DELTA, ReplicaState.RECOVERY);
    assertThat(calls).containsExactly("replayWal 1", "replace SNAPSHOT");
  }

  @Test
  void snapshotResumesTheFileCopyAfterAnErrorAndRepeatsItAfterAWalTruncation() {
    script("copyFiles", StepResult.MORE, error);
    script("replayWal 1", StepResult.WAL_TRUNCATED);
    run(TransferMethod.SNAPSHOT, ReplicaState.RECOVERY);
    assertThat(calls)
        .isEqualTo(
            withCatchUp(
                "awaitActiveReplicas",
                "recoverTargetWrites",
                "copyFiles",
                "copyFiles",
                "wait 1",
                "copyFiles",
                "replayWal 1",
                "wait 1",
                "copyFiles",
                "replayWal 1",
                "enableWrites"));
  }

  @ParameterizedTest
  @CsvSource({"SNAPSHOT", "WAL_DELTA"})
  void aPartialTargetIsNotCopiedAgainAfterAFailover(TransferMethod method) {
    run(method, ReplicaState.PARTIAL);
    assertThat(calls).isEqualTo(withCatchUp("enableWrites"));
  }

  @Test
  void streamRecordsCopiesAllPages() {
    script("copyPoints", StepResult.MORE);
    run(TransferMethod.STREAM_RECORDS, ReplicaState.PARTIAL);
    assertThat(calls)
        .isEqualTo(
            withCatchUp(
                "awaitActiveReplicas",
                "recoverTargetWrites",
                "copyPoints",
                "copyPoints",
                "awaitIndexing"));
  }

  @Test
  void streamRecordsAbortsAfterFourFailures() {
    script("copyPoints", error, error, error, error);
    run(TransferMethod.STREAM_RECORDS, ReplicaState.PARTIAL);
    assertThat(calls)
        .endsWith("copyPoints", "abort peer 2 is down")
        .filteredOn("wait 1"::equals)
        .hasSize(3);
  }

  @ParameterizedTest
  @CsvSource({"PARTIAL,0", "RECOVERY,3", "ACTIVE_READ,8"})
  void replicatePointsResumesFromTheStateOfTheTarget(ReplicaState target, int skipped) {
    var selection = new Transfer.Selection(new ReplicaId(SHARD.collection(), new ShardId(4)), "");
    run(
        ReplicaTransferActor.of(
            transfer(TransferMethod.STREAM_RECORDS, Optional.of(selection)), target, port));
    var all =
        List.of(
            "sendSelectedPoints",
            "awaitIndexing",
            "sendSelectedPoints",
            "setTargetState PARTIAL RECOVERY",
            "awaitAllPeers",
            "awaitActiveReplicas",
            "gatherAtSource",
            "sendSelectedPoints",
            "setTargetState RECOVERY ACTIVE_READ",
            "awaitAllPeers",
            "copyReceipts",
            "finish");
    assertThat(calls).isEqualTo(all.subList(skipped, all.size()));
  }

  @Test
  void reshardingStreamsUntilAllPointsHaveMigrated() {
    script("migrate", StepResult.MORE, StepResult.MORE);
    var actor =
        new ReshardingStreamRecordsActor("books", SHARD.shard(), SOURCE, () -> call("migrate"));
    run(actor);
    assertThat(calls).hasSize(3);
    assertThat(actor.result()).isCompletedWithValue(null);
  }

  @Test
  void reshardingReportsAFailureWithoutARetry() {
    script("migrate", error);
    var actor =
        new ReshardingStreamRecordsActor("books", SHARD.shard(), SOURCE, () -> call("migrate"));
    run(actor);
    assertThat(calls).containsExactly("migrate");
    assertThat(actor.result().toCompletableFuture().exceptionNow()).isSameAs(error);
  }

  @Test
  void logMessagesNameTheCollectionShardAndPeers() {
    assertThat(transfer(TransferMethod.SNAPSHOT, Optional.empty()).describe())
        .isEqualTo("snapshot transfer of shard 3 of collection books from peer 1 to peer 2");
  }
}
