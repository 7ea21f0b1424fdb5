package io.sampo.cluster.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.ShardKey;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A standby replaces its points only with those of a collection of the same lineage. */
class KeptDeletionTest {
  private static final UUID DELETED = new UUID(1, 2);
  private static final UUID RANDOM = new UUID(3, 4);

  private static UUID restore(@Nullable ShardKey key, String name) {
    return new KeptDeletion(7, 0, DELETED, "c", key, List.of(), List.of()).restoredId(name, RANDOM);
  }

  @Test
  void aWholeCollectionKeepsItsLineageUnderANewId() {
    var id = restore(null, "c");

    assertThat(id).isNotEqualTo(DELETED);
    assertThat(KeptDeletion.isSameLineage(DELETED, id)).isTrue();
  }

  @Test
  void aCopyStartsANewLineage() {
    assertThat(KeptDeletion.isSameLineage(DELETED, restore(null, "copy"))).isFalse();
  }

  @Test
  void aCollectionWithOnlyOneRestoredKeyStartsANewLineage() {
    var id = restore(new ShardKey.Name("a"), "c");

    assertThat(KeptDeletion.isSameLineage(DELETED, id)).isFalse();
  }
}
