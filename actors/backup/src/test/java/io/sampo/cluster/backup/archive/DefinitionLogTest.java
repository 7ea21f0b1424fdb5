package io.sampo.cluster.backup.archive;

import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.ShardKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DefinitionLogTest {
  private static final Map<Long, ReplicaState> REPLICAS = Map.of(1L, ReplicaState.ACTIVE);
  private static final CollectionEntry MODEL = entry(with(List.of(REPLICAS), List.of()));

  private final DefinitionLog log = new DefinitionLog();

  /** Returns a collection with the shard keys of a range. */
  private static CollectionEntry withKeys(int from, int to) {
    var shards = new HashMap<Integer, Map<Long, ReplicaState>>();
    var keys = new ArrayList<ShardKeyEntry>();
    for (int id = from; id < to; id++) {
      shards.put(id, REPLICAS);
      keys.add(new ShardKeyEntry(new ShardKey.Name("k" + id), List.of(id)));
    }
    return new CollectionEntry(
        "c", MODEL.uuid(), MODEL.config(), Map.of(), shards, List.of(), keys, to);
  }

  @Test
  void combinesManyNewKeysSoThatNoneAppearsTooLate() {
    for (int keys = 1; keys <= 300; keys++) {
      log.add(keys, withKeys(0, keys));
    }

    var versions = log.pending();
    assertThat(versions).hasSizeLessThan(70);
    assertThat(versions.get(9).entry().shards()).hasSize(10);
    assertThat(versions.getLast().entry().shards()).hasSize(300);
    assertThat(versions.getLast().sinceMillis()).isEqualTo(versions.size());
    assertThat(log.hasOverflowed()).isFalse();
  }

  @Test
  void changesOfReplicasLeaveRoomForThoseOfTheDefinition() {
    IntStream.range(0, 1000).forEach(time -> log.add(time, withKeys(0, 2)));
    log.add(1000, withKeys(1, 2));
    log.add(1001, withKeys(2, 3));

    assertThat(log.pending()).extracting(DefinitionLog.Version::sinceMillis).endsWith(1000L, 1001L);
    assertThat(log.hasOverflowed()).isFalse();
  }

  @Test
  void reportsALostVersionUntilANewChainStarts() {
    IntStream.range(0, 300).forEach(time -> log.add(time, withKeys(time, time + 1)));
    assertThat(log.hasOverflowed()).isTrue();

    log.restart();

    assertThat(log.hasOverflowed()).isFalse();
    assertThat(log.pending()).extracting(DefinitionLog.Version::sinceMillis).containsExactly(299L);
  }
}
