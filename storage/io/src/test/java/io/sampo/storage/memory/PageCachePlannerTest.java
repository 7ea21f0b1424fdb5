package io.sampo.storage.memory;

import static io.sampo.storage.memory.CacheLevel.ALL;
import static io.sampo.storage.memory.CacheLevel.CODES;
import static io.sampo.storage.memory.CacheLevel.INDEXES;
import static io.sampo.storage.memory.CacheLevel.INLINE;
import static io.sampo.storage.memory.CacheLevel.LINKS;
import static io.sampo.storage.memory.CacheLevel.NONE;
import static io.sampo.storage.memory.CacheLevel.RANKING;
import static io.sampo.storage.memory.CacheLevel.ROWS;
import static io.sampo.storage.memory.CacheLevel.VECTORS;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.memory.PageCachePlanner.Demand;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PageCachePlannerTest {
  private static final Map<CacheLevel, Long> BYTES =
      Map.of(CODES, 40L, LINKS, 130L, RANKING, 130L, VECTORS, 1000L);

  private static Demand idle(CacheLevel level) {
    return new Demand(0, BYTES, false, level);
  }

  @Test
  void keepsEverythingThatFits() {
    assertThat(PageCachePlanner.plan(List.of(idle(ALL), idle(ALL)), 2600))
        .containsExactly(ALL, ALL);
  }

  @Test
  void givesUpVectorsBeforeAnyGraphAndGraphsBeforeAnyCodes() {
    var two = List.of(idle(ALL), idle(ALL));

    assertThat(PageCachePlanner.plan(two, 2599)).containsExactly(ALL, ROWS);
    assertThat(PageCachePlanner.plan(two, 600)).containsExactly(ROWS, ROWS);
    assertThat(PageCachePlanner.plan(two, 340)).containsExactly(LINKS, LINKS);
    assertThat(PageCachePlanner.plan(two, 339)).containsExactly(LINKS, INDEXES);
    assertThat(PageCachePlanner.plan(two, 79)).containsExactly(INDEXES, NONE);
  }

  @Test
  void servesSearchedSegmentsFirst() {
    var searched = new Demand(0, BYTES, true, NONE);

    assertThat(PageCachePlanner.plan(List.of(idle(ALL), searched), 1500))
        .containsExactly(LINKS, ALL);
  }

  @Test
  void risesOnlyWithRoomToSpare() {
    assertThat(PageCachePlanner.plan(List.of(idle(ALL)), 1310)).containsExactly(ALL);
    assertThat(PageCachePlanner.plan(List.of(idle(ROWS)), 1310)).containsExactly(ROWS);
    assertThat(PageCachePlanner.plan(List.of(idle(ROWS)), 1400)).containsExactly(ALL);
  }

  @Test
  void aSegmentKeepsItsPlaceAgainstAnEqualOne() {
    assertThat(PageCachePlanner.plan(List.of(idle(ROWS), idle(ALL)), 2000))
        .containsExactly(ROWS, ALL);
  }

  @Test
  void explicitSettingsTakeTheirRoomFirst() {
    var explicit = new Demand(1000, Map.of(), false, ALL);

    assertThat(PageCachePlanner.plan(List.of(idle(ALL), explicit), 1200))
        .containsExactly(LINKS, ALL);
    assertThat(PageCachePlanner.plan(List.of(explicit), 0)).containsExactly(ALL);
  }

  @Test
  void inlineCopiesGetOnlyWhatNoOtherSegmentNeeds() {
    var bytes = Map.of(VECTORS, 1000L, INLINE, 1000L);
    var busy = new Demand(0, bytes, true, ALL);
    var inlined = new Demand(0, bytes, true, INLINE);

    assertThat(PageCachePlanner.plan(List.of(busy, idle(ALL)), 4400)).containsExactly(INLINE, ALL);
    assertThat(PageCachePlanner.plan(List.of(busy, idle(ALL)), 4000)).containsExactly(ALL, ALL);
    assertThat(PageCachePlanner.plan(List.of(inlined, idle(ALL)), 3300))
        .containsExactly(INLINE, ALL);
    assertThat(PageCachePlanner.plan(List.of(inlined, idle(ALL)), 3299)).containsExactly(ALL, ALL);
  }
}
