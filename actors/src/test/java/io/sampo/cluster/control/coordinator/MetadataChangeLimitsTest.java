package io.sampo.cluster.control.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.backup.RestoreStage;
import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.RescoringStrategy;
import java.math.BigInteger;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MetadataChangeLimitsTest {
  private static final ProtocolVersionCheck WITH_OLD_PEER =
      protocol ->
          Optional.of("7 at http://old:6335")
              .filter(_ -> protocol > PeerProtocolVersions.MIN_SUPPORTED);

  private CatalogState state = CatalogState.EMPTY;

  private static CatalogCommand create(String key, Object value) {
    var metadata = new HashMap<String, @Nullable Object>();
    metadata.put(key, value);
    return MetadataFixtures.collection("c", metadata);
  }

  /** Applies the command unless the coordinator's check rejects it. */
  private Optional<Rejection> run(CatalogCommand command, ProtocolVersionCheck readers) {
    var change =
        CatalogStateMachine.decide(state, command, Long.MAX_VALUE)
            .change(new UUID(0, state.index()));
    var error = MetadataChangeLimits.rejection(state, command, change, readers);
    if (error.isEmpty()) {
      state = CatalogStateMachine.evolve(state, change);
    }
    return error;
  }

  @Test
  void valuesThatAnOldPeerCannotReadWaitForItsUpgrade() {
    for (var command :
        List.of(create("k", List.of(BigInteger.TWO.pow(63))), create("k".repeat(55_000), 1L))) {
      assertThat(MetadataChangeLimits.rejection(command, WITH_OLD_PEER))
          .containsInstanceOf(Rejection.Precondition.class);
      assertThat(run(command, WITH_OLD_PEER).orElseThrow().text()).contains("peer 7");
      assertThat(MetadataChangeLimits.rejection(command, ProtocolVersionCheck.alone())).isEmpty();
    }
    assertThat(run(create("k", Long.MAX_VALUE), WITH_OLD_PEER)).isEmpty();
  }

  @Test
  void valuesThatJsonCannotCarryAreRejected() {
    Object deep = 1L;
    for (int level = 0; level < 200; level++) {
      deep = List.of(deep);
    }
    for (var command :
        List.of(create("k", deep), create("k", "half \uD83D"), create("\uDC4D", 1L))) {
      assertThat(run(command, ProtocolVersionCheck.alone()))
          .containsInstanceOf(Rejection.BadRequest.class);
    }
  }

  @Test
  void aChangeThatCannotBeDecodedIsRejected() {
    assertThat(
            run(create("k", BigInteger.TEN.pow(400)), ProtocolVersionCheck.alone())
                .orElseThrow()
                .text())
        .contains("number out of range");
  }

  @Test
  void aStoredErrorDoesNotQuoteAWholeRequest() {
    var delete =
        new CatalogCommand.ChangeAliases(List.of(new AliasAction.Rename("a".repeat(500_000), "b")));

    assertThat(run(delete, ProtocolVersionCheck.alone()).orElseThrow().text())
        .hasSizeLessThan(5_000);
  }

  @Test
  void keysCannotFillTheHeapAndCanStillBeDeleted() {
    var value = '"' + "x".repeat(100_000) + '"';
    for (int key = 0; key < 335; key++) {
      var set = new CatalogCommand.SetKey("k" + key, value);
      state =
          CatalogStateMachine.evolve(
              state,
              CatalogStateMachine.decide(state, set, Long.MAX_VALUE).change(new UUID(1, key)));
    }

    assertThat(run(new CatalogCommand.SetKey("more", value), ProtocolVersionCheck.alone()))
        .containsInstanceOf(Rejection.BadRequest.class);
    assertThat(run(new CatalogCommand.SetKey("k0", null), ProtocolVersionCheck.alone())).isEmpty();
  }

  @Test
  void collectionSettingsWaitForPeersThatEnforceThem() {
    ProtocolVersionCheck mixed =
        protocol ->
            Optional.of("7 at http://old:6335")
                .filter(_ -> protocol > PeerProtocolVersions.RELEASE_0_2);
    Map<String, @Nullable Object> metadata = Map.of("sampo_consistency", "linearizable");
    var old = MetadataFixtures.collection("c", metadata);
    var create =
        new CatalogCommand.CreateCollection(
            old.name(),
            old.uuid(),
            old.config().withSettingsFrom(metadata),
            old.placement(),
            old.initial());

    for (var command : List.of(create, update(metadata))) {
      assertThat(MetadataChangeLimits.rejection(command, mixed).orElseThrow().text())
          .contains("peer 7", "sampo_consistency");
      assertThat(MetadataChangeLimits.rejection(command, ProtocolVersionCheck.alone())).isEmpty();
    }
    var removal = update(Collections.singletonMap("sampo_consistency", null));
    for (var command : List.of(old, removal, update(Map.of("sampo_owner", "me")))) {
      assertThat(run(command, mixed)).isEmpty();
    }
  }

  @Test
  void expiryAndTheChangeStreamWaitForPeersThatHaveThem() {
    ProtocolVersionCheck mixed =
        protocol ->
            Optional.of("7 at http://old:6335")
                .filter(_ -> protocol > PeerProtocolVersions.RELEASE_0_2);
    var command = update(Map.of("sampo_expiry", Map.of("field", "at", "after_sec", 60L)));

    assertThat(MetadataChangeLimits.rejection(command, mixed).orElseThrow().text())
        .contains("peer 7", "sampo_expiry");
    var stream = update(Map.of("sampo_changes", Map.of("retain_sec", 60L)));
    assertThat(MetadataChangeLimits.rejection(stream, mixed).orElseThrow().text())
        .contains("peer 7", "sampo_changes");
  }

  @Test
  void standbysAndRestoresWaitForPeersThatHaveThem() {
    ProtocolVersionCheck mixed =
        protocol -> Optional.of("7").filter(_ -> protocol > PeerProtocolVersions.RELEASE_0_2);
    var job =
        new RestoreEntry.Job(new UUID(7, 7), new RestoreEntry.Source.Backup("b", List.of()), 0, 1);
    var step = new RestoreEntry.Step(new PeerId(1), RestoreStage.COPYING, 0, 1);
    Map.of(
            "the state of a standby", new CatalogCommand.ChangeStandby(null, null, 0, List.of()),
            "a restore",
                new CatalogCommand.StartRestore(
                    CatalogFixtures.COLLECTION_ID, null, job, step, null))
        .forEach(
            (content, command) -> {
              assertThat(MetadataChangeLimits.rejection(command, mixed).orElseThrow().text())
                  .contains("peer 7", content, "Upgrade");
              assertThat(MetadataChangeLimits.rejection(command, ProtocolVersionCheck.alone()))
                  .isEmpty();
            });
  }

  private static CatalogCommand update(Map<String, @Nullable Object> metadata) {
    return new CatalogCommand.UpdateCollection(
        "c", new CollectionDiff(null, null, null, null, null, null, null, metadata));
  }

  @Test
  void settingsThatAnOldPeerWouldDropWaitForItsUpgrade() {
    var hnsw =
        new HnswConfig(null, null, null, null, null, null, null, null, null, HnswConfig.Effort.LOW);
    var vectors = Map.of("", new CollectionDiff.VectorDiff(hnsw, null, null, null));
    Map.of(
            "indexing_effort",
            new CollectionDiff(vectors, null, null, null, null, null, null, null),
            "rescoring_strategy",
            new CollectionDiff(
                null, null, null, null, null, null, null, null, RescoringStrategy.BY_SHARD))
        .forEach(
            (setting, diff) -> {
              var command = new CatalogCommand.UpdateCollection("c", diff);
              assertThat(
                      MetadataChangeLimits.rejection(command, WITH_OLD_PEER).orElseThrow().text())
                  .contains("peer 7", setting);
              assertThat(MetadataChangeLimits.rejection(command, ProtocolVersionCheck.alone()))
                  .isEmpty();
            });
  }

  @Test
  void anOlderPeerLimitsAReshardingToOneShard() {
    ProtocolVersionCheck mixed = _ -> Optional.of("7");
    assertThat(MetadataChangeLimits.rejection(CatalogFixtures.resize(4, 5), mixed)).isEmpty();
    for (int target : new int[] {2, 6}) {
      var command = CatalogFixtures.resize(4, target);
      assertThat(MetadataChangeLimits.rejection(command, ProtocolVersionCheck.alone())).isEmpty();
      assertThat(MetadataChangeLimits.rejection(command, mixed).orElseThrow().text())
          .contains("peer 7", "a resharding by more than one shard");
    }
  }
}
