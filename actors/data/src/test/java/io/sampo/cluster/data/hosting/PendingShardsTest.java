package io.sampo.cluster.data.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.FieldSchema;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingShardsTest {
  private final PendingShards pending =
      new PendingShards(change -> change.shardsAffectedBy(CollectionEntry::indexes));
  private CatalogState state = ShardKeyFixtures.withTenants(3);

  private List<Integer> takeAfter(CatalogCommand command) {
    state = CatalogFixtures.after(state, command);
    pending.follow(state);
    return pending.collections().stream()
        .flatMap(entry -> pending.take(entry).stream())
        .map(ShardId::value)
        .toList();
  }

  @Test
  void holdsAllShardsAtFirstAndThenThoseThatAChangeAffects() {
    assertThat(takeAfter(new CatalogCommand.SetKey("k", "1"))).containsExactly(1, 2, 3);
    assertThat(takeAfter(new CatalogCommand.SetKey("k", "2"))).isEmpty();
    assertThat(takeAfter(ShardKeyFixtures.tenant(4, ReplicaState.ACTIVE))).containsExactly(4);
    var keyword = FieldSchema.of(FieldSchema.FieldType.KEYWORD);
    assertThat(takeAfter(new CatalogCommand.CreateIndex("c", JsonPath.of("f"), keyword)))
        .containsExactly(1, 2, 3, 4);
  }

  @Test
  void holdsAnAddedShardUntilItIsTakenOrItsCollectionIsDeleted() {
    var shard = CatalogFixtures.entry(state).replica(new ShardId(2));
    takeAfter(new CatalogCommand.SetKey("k", "1"));

    pending.add(shard);
    assertThat(takeAfter(new CatalogCommand.SetKey("k", "2"))).containsExactly(2);

    pending.add(shard);
    assertThat(takeAfter(new CatalogCommand.DeleteCollection("c"))).isEmpty();
  }
}
