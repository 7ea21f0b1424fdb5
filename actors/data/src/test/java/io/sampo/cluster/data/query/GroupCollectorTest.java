package io.sampo.cluster.data.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.PointAddress;
import io.sampo.cluster.api.points.PointGroup;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.payload.Payloads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupCollectorTest {
  private static final JsonPath KEY = JsonPath.of("k");

  private static ScoredPoint hit(long id, @Nullable Object value) {
    Map<String, @Nullable Object> payload = new HashMap<>();
    payload.put("k", value);
    return new ScoredPoint(PointId.num(id), 1, 1f / id, Payloads.encode(payload), null, null, null);
  }

  private static void round(GroupCollector grouping, List<ScoredPoint> hits) {
    grouping.add(hits);
    grouping.endRound(hits.size());
  }

  private static Map<Object, List<Long>> shown(List<PointGroup> groups) {
    var shown = new LinkedHashMap<Object, List<Long>>();
    for (var group : groups) {
      Object id =
          switch (group.id()) {
            case PointGroup.Id.Text(var value) -> value;
            case PointGroup.Id.Int(var value) -> value;
            case PointGroup.Id.Unsigned(var value) -> value;
          };
      shown.put(id, Hits.ids(group.hits()));
    }
    return shown;
  }

  @Test
  void aPointIsInTheGroupOfEachOfItsValuesUnlessOneIsOfNoUse() {
    var grouping = new GroupCollector(KEY, 10, 2, false, Reservation.UNLIMITED);

    round(
        grouping,
        List.of(
            hit(1, List.of("a", 5L)),
            hit(2, "a"),
            hit(3, "a"),
            hit(4, List.of("a", true)),
            hit(5, null),
            hit(6, 5L),
            hit(7, 1.5)));

    assertThat(grouping.isDone()).isTrue();
    assertThat(shown(grouping.groups(ScoredPoint.bestFirst(true))))
        .isEqualTo(Map.of("a", List.of(1L, 2L), 5L, List.of(1L, 6L)));
  }

  @Test
  void laterRoundsAskForWhatCanStillChange() {
    var grouping = new GroupCollector(KEY, 2, 2, false, Reservation.UNLIMITED);
    assertThat(grouping.filter()).isEqualTo(Filter.ALL);

    round(grouping, List.of(hit(1, "a"), hit(2, "a"), hit(3, "a"), hit(4, "a")));

    assertThat(grouping.isDone()).isFalse();
    assertThat(grouping.limit()).isEqualTo(16);
    assertThat(grouping.filter())
        .isEqualTo(new GroupFilters(KEY, false).inOtherThan(Set.of(new PointGroup.Id.Text("a"))));

    var others = new ArrayList<ScoredPoint>(List.of(hit(5, "b")));
    for (long id = 10; id < 25; id++) {
      others.add(hit(id, "c"));
    }
    round(grouping, others);

    assertThat(grouping.isDone()).isFalse();
    assertThat(grouping.filter().should())
        .containsExactly(Condition.Field.match("k", new Match.AnyKeyword(Set.of("b"))));
    round(grouping, List.of(hit(5, "b")));
    assertThat(grouping.isDone()).isTrue();
    assertThat(shown(grouping.groups(ScoredPoint.bestFirst(true))).toString())
        .isEqualTo("{a=[1, 2], b=[5]}");
  }

  @Test
  void roundsOverAPrefetchExcludeEarlierHitsAndSortLaterOnesIn() {
    var grouping = new GroupCollector(KEY, 2, 2, true, Reservation.UNLIMITED);

    round(grouping, List.of(hit(2, "a"), hit(3, "a"), hit(4, "b")));

    assertThat(grouping.isDone()).isFalse();
    assertThat(grouping.filter().toString()).contains("AnyKeyword");
    assertThat(grouping.seen())
        .map(PointAddress::id)
        .containsExactlyInAnyOrder(PointId.num(2), PointId.num(3), PointId.num(4));
    round(grouping, List.of(hit(1, "b")));
    assertThat(grouping.isDone()).isTrue();
    assertThat(shown(grouping.groups(ScoredPoint.bestFirst(true))).toString())
        .isEqualTo("{b=[1, 4], a=[2, 3]}");
  }

  @Test
  void roundsOverAPrefetchAreBounded() {
    var grouping = new GroupCollector(KEY, 2, 100, true, Reservation.UNLIMITED);
    int rounds = 0;

    while (!grouping.isDone()) {
      round(grouping, List.of(hit(++rounds, "a")));
    }

    assertThat(rounds).isEqualTo(10);
  }

  /** For random values, grouping in rounds must give the same groups as one pass over all hits. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void roundsFindWhatOneLookAtAllHitsFinds(long seed) {
    var random = new Random(seed);
    int most = 1 + random.nextInt(40);
    var values = new ArrayList<Set<String>>();
    var all = new ArrayList<ScoredPoint>();
    for (int id = 1; id <= 300; id++) {
      var words = new TreeSet<String>();
      for (int i = random.nextInt(3); i >= 0; i--) {
        words.add("w" + random.nextInt(1 + random.nextInt(most)));
      }
      values.add(words);
      all.add(hit(id, List.copyOf(words)));
    }
    int wanted = 1 + random.nextInt(8);
    int size = 1 + random.nextInt(5);
    var expected = new GroupCollector(KEY, wanted, size, false, Reservation.UNLIMITED);
    expected.add(all);

    var grouping = new GroupCollector(KEY, wanted, size, false, Reservation.UNLIMITED);
    while (!grouping.isDone()) {
      var filter = grouping.filter();
      round(
          grouping,
          all.stream()
              .filter(hit -> matches(filter, values.get((int) id(hit) - 1)))
              .limit(grouping.limit())
              .toList());
    }

    assertThat(shown(grouping.groups(ScoredPoint.bestFirst(true))).toString())
        .isEqualTo(shown(expected.groups(ScoredPoint.bestFirst(true))).toString());
  }

  private static long id(ScoredPoint hit) {
    return ((PointId.Num) hit.id()).value();
  }

  /** Evaluates the two kinds of filter that grouping sends to shards. */
  private static boolean matches(Filter filter, Set<String> words) {
    if (filter.should() != null
        && filter.should().getFirst() instanceof Condition.Sub(var shortcut)
        && shortcut.must() != null
        && shortcut.must().getFirst() instanceof Condition.Field field
        && field.match() instanceof Match.ExceptKeyword(var unwanted)) {
      return !unwanted.containsAll(words);
    }
    if (filter.should() != null
        && filter.should().getFirst() instanceof Condition.Field field
        && field.match() instanceof Match.AnyKeyword(var any)) {
      return words.stream().anyMatch(any::contains);
    }
    return true;
  }
}
