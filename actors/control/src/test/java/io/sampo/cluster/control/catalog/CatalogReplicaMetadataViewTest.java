package io.sampo.cluster.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.SystemScheduler;
import io.sampo.storage.model.ShardId;
import java.util.HashMap;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class CatalogReplicaMetadataViewTest {
  /** A linearizable read starts over at such a change, so other collections could starve it. */
  @Test
  void aWatchSeesOnlyTheChangesOfItsOwnCollection() {
    var history = new RandomHistory(1);
    var catalog = new Catalog(CatalogState.EMPTY, SystemScheduler.INSTANCE);
    var view = new CatalogReplicaMetadataView(catalog);
    int changed = 0;
    int unchanged = 0;
    for (int step = 0; step < 300; step++) {
      var watches = new HashMap<CollectionEntry, BooleanSupplier>();
      for (var entry : catalog.state().collections().values()) {
        watches.put(entry, view.watch(entry.replica(new ShardId(0))));
      }

      catalog.publish(history.next());

      for (var watch : watches.entrySet()) {
        var entry = watch.getKey();
        boolean reported = !watch.getValue().getAsBoolean();
        if (!catalog.state().collection(entry.uuid()).equals(Optional.of(entry))) {
          assertThat(reported).as("step %d", step).isTrue();
          changed++;
        } else if (!reported) {
          unchanged++;
        }
      }
    }
    assertThat(changed).isPositive();
    assertThat(unchanged).isGreaterThan(changed);
  }
}
