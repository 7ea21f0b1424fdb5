package io.sampo.cluster.data.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class IssueRegistryTest {
  private static final CollectionConfig CONFIG =
      new CollectionConfig(
          new CollectionParams(
              VectorsConfig.NONE, Map.of(), 1, null, 1, 1, null, null, true, null, null, null),
          HnswConfig.DEFAULTS,
          OptimizersConfig.DEFAULTS,
          WalConfig.DEFAULTS,
          null,
          null,
          null,
          null);

  private CatalogState state = CatalogState.EMPTY;
  private final IssueRegistry issues =
      new IssueRegistry(
          () -> state,
          _ -> Optional.empty(),
          List::of,
          List::of,
          new RepairedVectors(() -> Instant.EPOCH),
          () -> Instant.EPOCH,
          Duration.ofMillis(100));

  private void collection(String name, Map<String, FieldSchema> indexes) {
    collection(name, new UUID(0, 1), indexes);
  }

  private void collection(String name, UUID uuid, Map<String, FieldSchema> indexes) {
    state =
        CatalogStateMachine.evolve(
            state,
            new CatalogEvent.CollectionCreated(
                state.index() + 1,
                new CollectionEntry(
                    name, uuid, CONFIG, indexes, new TreeMap<>(), List.of(), List.of(), 0)));
  }

  @Test
  void anIndexSolvesTheIssueOfItsField() {
    collection("c", Map.of());
    issues.add("c", Map.of(JsonPath.of("city"), FieldType.KEYWORD));
    assertThat(issues.list())
        .containsExactly(
            new Issue.UnindexedField("c", JsonPath.of("city"), FieldType.KEYWORD, Instant.EPOCH));
    collection("c", Map.of("city", FieldSchema.of(FieldType.KEYWORD)));
    assertThat(issues.list()).isEmpty();
  }

  @Test
  void manyCollectionsAreAnIssueUntilItIsClearedAndThereAreMore() {
    for (int i = 0; i <= IssueRegistry.MANY_COLLECTIONS; i++) {
      assertThat(issues.list()).isEmpty();
      collection("c" + i, Map.of());
    }
    assertThat(issues.list()).hasSize(1);
    issues.clear();
    assertThat(issues.list()).isEmpty();
    collection("more", Map.of());
    assertThat(issues.list()).hasSize(1);
  }

  @Test
  void aCollectionThatIsCreatedAgainInheritsNoIssue() {
    collection("c", Map.of());
    issues.add("c", Map.of(JsonPath.of("city"), FieldType.KEYWORD));

    state = CatalogState.EMPTY;
    collection("c", new UUID(0, 2), Map.of());

    assertThat(issues.list()).isEmpty();
  }
}
