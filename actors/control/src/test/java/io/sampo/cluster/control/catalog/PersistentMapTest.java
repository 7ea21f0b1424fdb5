package io.sampo.cluster.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PersistentMapTest {
  private int comparisons;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void behavesLikeATreeMapAndFindsTheChangesBetweenAnyVersions(long seed) {
    var random = new Random(seed);
    var versions = new ArrayList<PersistentMap<Integer, Integer>>();
    var models = new ArrayList<TreeMap<Integer, Integer>>();
    PersistentMap<Integer, Integer> map = PersistentMap.empty();
    var model = new TreeMap<Integer, Integer>();
    for (int step = 0; step < 1000; step++) {
      int key = random.nextInt(120);
      if (random.nextInt(10) < (step / 250 % 2 == 0 ? 2 : 9)) {
        map = map.without(key);
        model.remove(key);
      } else {
        int value = 1000 + random.nextInt(3);
        map = map.with(key, value);
        model.put(key, value);
      }
      versions.add(random.nextInt(20) == 0 ? PersistentMap.copyOf(model) : map);
      models.add(new TreeMap<>(model));

      assertThat(List.copyOf(map.entrySet())).isEqualTo(List.copyOf(model.entrySet()));
      assertThat(map.get(key)).isEqualTo(model.get(key));
      assertThat(map.hashCode()).isEqualTo(model.hashCode());
      assertThat(map.subMap(key, key + 9)).isEqualTo(model.subMap(key, key + 9));
      if (!model.isEmpty()) {
        assertThat(map.lastKey()).isEqualTo(model.lastKey());
      }
      for (int other : List.of(Math.max(0, step - 1), random.nextInt(step + 1))) {
        assertThat(map.changesSince(versions.get(other)))
            .isEqualTo(changes(models.get(other), model));
        assertThat(versions.get(other).changesSince(map))
            .isEqualTo(changes(model, models.get(other)));
        assertThat(map.equals(versions.get(other))).isEqualTo(model.equals(models.get(other)));
      }
    }
  }

  private static List<PersistentMap.Change<Integer, Integer>> changes(
      Map<Integer, Integer> before, Map<Integer, Integer> after) {
    var keys = new TreeSet<>(before.keySet());
    keys.addAll(after.keySet());
    return keys.stream()
        .filter(key -> !Objects.equals(before.get(key), after.get(key)))
        .map(key -> new PersistentMap.Change<>(key, before.get(key), after.get(key)))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, -1})
  void anUpdateAndItsChangeVisitFewKeysOfALargeMap(int direction) {
    int size = 50_000;
    PersistentMap<Integer, String> map = PersistentMap.empty(this::compare);
    for (int key = 0; key < size; key++) {
      map = map.with(2 * key * direction, "old");
    }
    var random = new Random(1);
    for (int step = 0; step < 2000; step++) {
      int key = random.nextInt(2 * size) * direction;
      comparisons = 0;

      var next =
          map.containsKey(key) && random.nextBoolean()
              ? map.without(key)
              : map.with(key, "new " + step);

      assertThat(next.changesSince(map)).extracting(PersistentMap.Change::key).containsExactly(key);
      assertThat(comparisons).isLessThan(200);
      map = next;
    }
  }

  private int compare(int first, int second) {
    comparisons++;
    return Integer.compare(first, second);
  }

  @Test
  void mapsWithKeysOfDifferentTypesAreNotEqual() {
    Object numbers = PersistentMap.copyOf(Map.of(1, "a"));

    assertThat(numbers).isNotEqualTo(PersistentMap.copyOf(Map.of("1", "a")));
  }
}
