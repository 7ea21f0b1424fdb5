package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.after;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.NewVector;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RestoreRulesTest {
  private static final PeerId ONE = new PeerId(1);
  private static final PeerId TWO = new PeerId(2);
  private static final ShardId SHARD = new ShardId(0);
  private static final UUID OTHER_ID = new UUID(8, 8);
  private static final Rejection ERROR = new Rejection.BadInput("damaged");
  private static final RestoreEntry.Job JOB =
      new RestoreEntry.Job(
          new UUID(7, 7), new RestoreEntry.Source.Backup("b", List.of(), null), 0, 2);
  private static final RestoreEntry.Step COPYING =
      new RestoreEntry.Step(ONE, RestoreStage.COPYING, 0, 2);
  private static final RestoreEntry.Step VALIDATING = COPYING.at(RestoreStage.VALIDATING, 0);
  private static final RestoreEntry.Step FAILED = COPYING.at(RestoreStage.FAILED, 0);
  private static final CatalogState IDLE =
      CatalogFixtures.with(
          List.of(Map.of(1L, ACTIVE, 2L, ACTIVE), Map.of(1L, ACTIVE, 2L, DEAD)), List.of());

  @Test
  void excludesOtherRestoresAndReshardings() {
    var restoring = after(IDLE, start(COPYING));

    assertThat(error(restoring, start(COPYING))).contains("is being restored");
    assertThat(error(restoring, CatalogFixtures.resize(2, 3))).contains("is being restored");
    assertThat(error(after(IDLE, CatalogFixtures.resize(2, 3)), start(COPYING)))
        .contains("changes just now");
  }

  @Test
  void missingShardsOutlastOtherRestoresAndPreventAResharding() {
    var restoring = after(IDLE, start(COPYING));
    var partial =
        after(
            restoring,
            new CatalogCommand.AdvanceRestore(
                COLLECTION_ID,
                running(restoring).since(),
                COPYING.at(RestoreStage.FINISHED, 2),
                null,
                Map.of(),
                List.of(1)));
    var abort = new CatalogCommand.AbortRestore(COLLECTION_ID);

    assertThat(RestoreRules.unfilled(entry(partial), SHARD)).isEmpty();
    assertThat(RestoreRules.unfilled(entry(partial), new ShardId(1))).isPresent();
    assertThat(error(partial, CatalogFixtures.resize(2, 3))).contains("lacks shards [1]");
    assertThat(RestoreRules.missing(entry(after(after(partial, start(COPYING)), abort))))
        .containsExactly(1);
    assertThat(RestoreRules.missing(entry(after(partial, abort)))).isEmpty();
  }

  @Test
  void rejectsTheDeletionOfAVectorUntilTheRestoreEnds() {
    var vector = new NewVector.Dense(1, Distance.DOT, false, null);
    var name = entry(IDLE).name();
    var restoring =
        after(after(IDLE, start(COPYING)), new CatalogCommand.CreateVector(name, "v", vector));
    var drop = new CatalogCommand.DropVector(name, "v");

    assertThat(error(restoring, drop)).contains("is being restored");
    assertThat(decide(advanced(restoring, FAILED), drop).events()).hasSize(1);
  }

  @Test
  void anInstallationLeavesOneReplicaAndNoTransferUntilTheNextStep() {
    var installing = advanced(after(IDLE, start(COPYING)), COPYING.installing(SHARD, TWO));
    var recover = new CatalogCommand.RecoverReplica(COLLECTION_ID, SHARD, TWO, ONE, null);

    assertThat(entry(installing).shards().get(0)).isEqualTo(Map.of(1L, DEAD, 2L, ACTIVE));
    assertThat(error(installing, recover)).contains("is being restored");
    assertThat(
            entry(
                    after(
                        installing,
                        new CatalogCommand.RecoverReplica(
                            COLLECTION_ID, new ShardId(1), ONE, TWO, null)))
                .transfers())
        .hasSize(1);
    assertThat(
            entry(after(advanced(installing, COPYING.at(RestoreStage.COPYING, 1)), recover))
                .transfers())
        .hasSize(1);
  }

  @Test
  void aRestoreThatFailedUnderRelease03LeavesItsNewCollectionOpen() throws IOException {
    var json = CatalogCodec.newMapper();
    var failed = new RestoreEntry(JOB, FAILED, 1, 1, true, true, ERROR, List.of(), true, List.of());
    ObjectNode stored = json.valueToTree(failed);
    assertThat(json.treeToValue(stored, RestoreEntry.class).fillsCollection()).isTrue();

    stored.retain("job", "step", "started", "since", "created", "incomplete", "error");

    assertThat(json.treeToValue(stored, RestoreEntry.class).fillsCollection()).isFalse();
  }

  @Test
  void aDeadReplicaCannotTakeTheFiles() {
    var restoring = after(IDLE, start(COPYING));

    assertThat(error(restoring, advance(restoring, COPYING.installing(new ShardId(1), TWO), null)))
        .contains("not active on peer 2");
  }

  @Test
  void aNewStepFencesTheEarlierOneButAReportedErrorDoesNot() {
    var restoring = after(IDLE, start(COPYING));
    var install = advance(restoring, COPYING.installing(SHARD, ONE), null);

    assertThat(decide(advanced(restoring, COPYING.on(TWO)), install).events()).isEmpty();
    assertThat(
            decide(after(restoring, new CatalogCommand.AbortRestore(COLLECTION_ID)), install)
                .events())
        .isEmpty();
    assertThat(decide(after(restoring, advance(restoring, COPYING, ERROR)), install).result())
        .isTrue();
  }

  @Test
  void aFailureLeavesTheCollectionIncompleteUntilARestoreFinishesOrIsAborted() {
    var failed = advanced(after(IDLE, start(COPYING)), FAILED);

    assertThat(RestoreRules.unfinished(entry(failed))).isPresent();
    assertThat(failed.busyCollections()).allMatch(entry -> entry.runningRestore().isEmpty());
    assertThat(RestoreRules.unfinished(entry(advanced(after(failed, start(VALIDATING)), FAILED))))
        .isPresent();
    assertThat(
            RestoreRules.unfinished(
                entry(after(failed, new CatalogCommand.AbortRestore(COLLECTION_ID)))))
        .isEmpty();
    assertThat(
            RestoreRules.unfinished(
                entry(
                    advanced(after(failed, start(COPYING)), COPYING.at(RestoreStage.FINISHED, 2)))))
        .isEmpty();
  }

  @Test
  void aFailedValidationChangesNothing() {
    var created =
        after(
            CatalogState.EMPTY,
            new CatalogCommand.StartRestore(
                COLLECTION_ID, creation("c", COLLECTION_ID), JOB, VALIDATING, null));
    var discarding = advanced(created, FAILED);

    assertThat(RestoreRules.unfinished(entry(advanced(after(IDLE, start(VALIDATING)), FAILED))))
        .isEmpty();
    assertThat(advanced(discarding, running(discarding).step()).collections()).isEmpty();
  }

  @Test
  void anAbortDeletesACreatedCollectionOnlyWhileItIsBeingFilled() {
    var created =
        after(
            CatalogState.EMPTY,
            new CatalogCommand.StartRestore(
                COLLECTION_ID, creation("c", COLLECTION_ID), JOB, COPYING, null));
    var abort = new CatalogCommand.AbortRestore(COLLECTION_ID);

    assertThat(running(after(created, abort)).stage()).isEqualTo(RestoreStage.DISCARDING);
    for (var step : List.of(FAILED, COPYING.at(RestoreStage.REPLICATING, 0))) {
      assertThat(entry(after(advanced(created, step), abort)).restore())
          .extracting(RestoreEntry::stage)
          .isEqualTo(RestoreStage.ABORTED);
    }
  }

  @Test
  void theNextCollectionStartsOnlyWithTheEndOfThePreviousOne() {
    var restoring = after(IDLE, start(COPYING));
    var next =
        new CatalogCommand.StartRestore(
            OTHER_ID,
            creation("d", OTHER_ID),
            JOB.next().orElseThrow(),
            COPYING,
            advance(restoring, COPYING.at(RestoreStage.FINISHED, 2), null));

    assertThat(after(restoring, next).collections().values())
        .extracting(entry -> Objects.requireNonNull(entry.restore()).stage())
        .containsExactly(RestoreStage.FINISHED, RestoreStage.COPYING);
    assertThat(
            decide(after(restoring, new CatalogCommand.AbortRestore(COLLECTION_ID)), next).events())
        .isEmpty();
  }

  private static CatalogCommand.CreateCollection creation(String name, UUID id) {
    return new CatalogCommand.CreateCollection(
        name, id, entry(IDLE).config(), Map.of(SHARD, List.of(ONE)), ACTIVE);
  }

  private static CatalogCommand start(RestoreEntry.Step step) {
    return new CatalogCommand.StartRestore(COLLECTION_ID, null, JOB, step, null);
  }

  private static RestoreEntry running(CatalogState state) {
    return entry(state).runningRestore().orElseThrow();
  }

  private static CatalogCommand.AdvanceRestore advance(
      CatalogState state, RestoreEntry.Step next, @Nullable Rejection error) {
    return new CatalogCommand.AdvanceRestore(COLLECTION_ID, running(state).since(), next, error);
  }

  private static CatalogState advanced(CatalogState state, RestoreEntry.Step next) {
    return after(state, advance(state, next, null));
  }

  private static CatalogCommandDecision decide(CatalogState state, CatalogCommand command) {
    return CatalogStateMachine.decide(state, command, Long.MAX_VALUE);
  }

  private static String error(CatalogState state, CatalogCommand command) {
    return decide(state, command).rejection().orElseThrow().text();
  }
}
