package io.sampo.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.harness.Json;
import io.sampo.harness.Violation;
import io.sampo.lifetime.Ranking.Order;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Shows made-up responses to the judge of {@code ./dev faults reads}. */
class JudgeTest {
  private static final Predicate<Version> ANN = version -> version.owner().equals("ann");
  private static final int QUERY = 77;
  private static final String SHORT = "a page is short";
  private static final String SKIPS = "a page skips a point";
  private static final String SCORE = "a hit has the score of another version";
  private static final String FILTER = "a hit does not match the filter";
  private static final String TWICE = "a point is returned twice";
  private static final String COUNT = "a count is impossible";

  /** Points 0 to 3 are Ann's, from the best score to the worst, and all in group 0. */
  private final List<Version> ann = new ArrayList<>();

  private final Versions versions = new Versions(5);
  private long began;

  JudgeTest() {
    var stamps = find(ANN.and(one -> one.group() == 0)).limit(4);
    stamps
        .sorted(Comparator.comparingDouble(one -> -score(one)))
        .forEach(one -> ann.add(Version.of(ann.size(), one.stamp())));
    write(ann.toArray(Version[]::new));
    began = versions.now();
  }

  @Test
  void acceptsEitherVersionOfAPointThatChangesMeanwhile() {
    var next = rewrite(0, ANN);

    assertThat(page(nearest(1), hit(ann.get(0)))).isEmpty();
    assertThat(page(nearest(1), hit(next))).isEmpty();
  }

  @Test
  void acceptsAnOldVersionOnlyUntilItsReplacementHasCompleted() {
    var next = List.of(ann.get(0).withPayload(ann.get(1).stamp()));
    versions.begin(next);
    began = versions.now();
    assertThat(page(nearest(1), hit(ann.get(0)))).isEmpty();
    assertThat(page(nearest(1), hit(next.getFirst()))).isEmpty();

    versions.complete(next);
    began = versions.now();

    assertThat(page(nearest(1), hit(ann.get(0))))
        .containsExactly("a hit has a payload that it did not have");
  }

  @Test
  void rejectsAHitThatWasDeletedBeforeOrNeverWritten() {
    write(Version.absent(0));
    began = versions.now();

    for (var gone : List.of(ann.get(0), Version.of(4, 1), Version.of(5, 1))) {
      assertThat(page(nearest(1), hit(gone)))
          .containsExactly("a hit did not exist during the request");
    }
  }

  @Test
  void rejectsAnotherOwnersPayloadBesideTheScoreThatMatched() {
    var bobs = rewrite(0, ANN.negate());

    assertThat(page(nearest(1), hit(bobs).put("score", score(ann.get(0))))).containsExactly(FILTER);
  }

  @Test
  void rejectsScoresAndVectorsOfAnotherVersion() {
    var next = rewrite(0, ANN);

    assertThat(page(nearest(1), hit(next).put("score", score(ann.get(0))))).containsExactly(SCORE);
    assertThat(page(nearest(1), hit(next).set("vector", ann.get(0).vector())))
        .containsExactly("a hit has the vectors of another version");
  }

  @Test
  void rejectsTheOrderValueOfAnotherVersion() {
    var next = rewrite(0, ANN.and(one -> one.rank() != ann.get(0).rank()));
    var ordered =
        new Ranking(
            ANN, one -> List.of((double) one.rank()), Order.ASCENDING, false, 0, 1, List.of());

    assertThat(page(ordered, hit(next).put("order_value", next.rank()))).isEmpty();
    assertThat(page(ordered, hit(next).put("order_value", ann.get(0).rank())))
        .containsExactly(SCORE);
  }

  @Test
  void rejectsAFusedHitWhosePrefetchSawAnotherVersion() {
    var next = rewrite(0, ANN);
    var bobs = rewrite(1, ANN.negate());
    var fused = fused(1, nearest(3));

    assertThat(page(fused, hit(next).set("prefetch", prefetched(next)))).isEmpty();
    assertThat(page(fused, hit(next).set("prefetch", prefetched(ann.get(0)))))
        .containsExactly("a hit was prefetched as another version");
    assertThat(page(fused, hit(bobs))).containsExactly(FILTER);
  }

  @Test
  void requiresAsManyHitsAsMatchedAllTheTime() {
    write(Version.absent(0), ann.get(0));

    assertThat(page(nearest(4), hits(1, 2, 3))).isEmpty();
    assertThat(page(nearest(4), hits(1, 2))).containsExactly(SHORT);
    assertThat(page(fused(4, nearest(2)), hits(1, 2))).isEmpty();
    assertThat(page(fused(4, nearest(9)), hits(1, 2))).containsExactly(SHORT);
    assertThat(page(nearest(1), hits(1, 2))).containsExactly("a page exceeds its limit");
  }

  @Test
  void rejectsRepeatedAndMisplacedHits() {
    assertThat(page(nearest(2), hits(1, 1))).containsExactly(TWICE);
    assertThat(page(nearest(2), hits(2, 1))).containsExactly("hits are out of order");
  }

  @Test
  void letsOnlyTheOffsetOrAWriteHideABetterPointFromAnExactSearch() {
    assertThat(page(exact(0, 2), hits(1, 2))).containsExactly(SKIPS);
    assertThat(page(exact(1, 2), hits(1, 2))).isEmpty();
    assertThat(page(exact(3, 2), hits(3))).isEmpty();

    rewrite(0, ANN.negate());

    assertThat(page(exact(0, 2), hits(1, 2))).isEmpty();
  }

  @Test
  void requiresAScrollToGoOnWhereItsPageEnds() {
    assertThat(scroll(2)).isEmpty();
    assertThat(scroll(3)).containsExactly(SKIPS);
    assertThat(scroll(1)).containsExactly("the next page repeats a point");
    assertThat(scroll(-1)).containsExactly(SKIPS);
  }

  @Test
  void requiresAHitToBeInTheOneGroupOfItsVersion() {
    var moved = rewrite(3, ANN.and(one -> one.group() == 1 && score(one) < score(ann.get(0))));

    assertThat(groups(false, group(0, hits(0, 1, 2)), group(1, hit(moved)))).isEmpty();
    assertThat(groups(false, group(0, hits(0, 1, 2)), group(1, hits(3)))).containsExactly(FILTER);
    assertThat(groups(false, group(0, hits(0, 1, 2, 3)), group(1, hit(moved))))
        .containsExactly(TWICE);
    assertThat(groups(false, group(0, hits(0, 1)))).containsExactly(SHORT);
    assertThat(groups(false)).containsExactly("a list of groups is short");
  }

  @Test
  void requiresALookupWhileItsPointExists() {
    var group = group(0, hits(0, 1, 2, 3));

    assertThat(groups(true, group)).containsExactly(SHORT);
    assertThat(groups(true, group.set("lookup", ann.get(0).json()))).isEmpty();
    assertThat(groups(true, group.set("lookup", ann.get(1).json()))).containsExactly(FILTER);
  }

  @Test
  void boundsCountsAndFacetsByTheVersions() {
    rewrite(0, ANN.negate());

    assertThat(IntStream.rangeClosed(2, 5).mapToObj(n -> verdict(judge -> judge.count(ANN, n, ""))))
        .containsExactly(List.of(COUNT), List.of(), List.of(), List.of(COUNT));
    assertThat(facet("[{'value': 'ann', 'count': 3}, {'value': 'bob', 'count': 1}]")).isEmpty();
    assertThat(facet("[{'value': 'ann', 'count': 3}, {'value': 'bob', 'count': 2}]"))
        .containsExactly(COUNT);
    assertThat(facet("[{'value': 'bob', 'count': 1}]")).containsExactly(COUNT);
  }

  @Test
  void requiresOneVersionOfEachPointInAMatrix() {
    var next = rewrite(0, ANN);
    var bobs = rewrite(2, ANN.negate());
    var other = ann.get(1);

    assertThat(matrix(pair(next, other), pair(other, next))).isEmpty();
    assertThat(matrix(pair(next, other), pair(other, ann.get(0)))).containsExactly(SCORE);
    assertThat(matrix(pair(bobs, other), pair(other, bobs))).containsExactly(SCORE);
    assertThat(matrix()).containsExactly("a sample is short");
  }

  private static Stream<Version> find(Predicate<Version> condition) {
    return IntStream.range(1, 10_000).mapToObj(stamp -> Version.of(0, stamp)).filter(condition);
  }

  /** Replaces a point by a new version that meets a condition. */
  private Version rewrite(int id, Predicate<Version> condition) {
    var next = Version.of(id, find(condition).toList().getLast().stamp());
    write(next);
    return next;
  }

  private void write(Version... written) {
    versions.begin(List.of(written));
    versions.complete(List.of(written));
  }

  private static double score(Version version) {
    return Space.DENSE.similarity(QUERY, version.stampOf(Space.DENSE));
  }

  private static Ranking nearest(int limit) {
    return new Ranking(ANN, one -> List.of(score(one)), Order.SCORE, false, 0, limit, List.of());
  }

  private static Ranking exact(int offset, int limit) {
    return new Ranking(
        ANN, one -> List.of(score(one)), Order.SCORE, true, offset, limit, List.of());
  }

  private static Ranking fused(int limit, Ranking prefetch) {
    return new Ranking(
        _ -> true, _ -> Ranking.UNKNOWN, Order.SCORE, false, 0, limit, List.of(prefetch));
  }

  private static ObjectNode hit(Version version) {
    return version.json().put("score", score(version));
  }

  private JsonNode[] hits(int... ids) {
    return IntStream.of(ids).mapToObj(id -> hit(ann.get(id))).toArray(JsonNode[]::new);
  }

  private static JsonNode prefetched(Version version) {
    return Json.of(List.of(Json.object("score", score(version))));
  }

  private static ObjectNode group(int id, JsonNode... hits) {
    return Json.object("id", id, "hits", List.of(hits));
  }

  private static JsonNode pair(Version a, Version b) {
    return Json.object(
        "a", a.id(), "b", b.id(), "score", Space.DENSE.similarity(a.stamp(), b.stamp()));
  }

  private List<String> page(Ranking ranking, JsonNode... hits) {
    return verdict(judge -> judge.page(ranking, Content.ALL, Json.of(List.of(hits))));
  }

  /** Judges a page of the first two points. A negative {@code next} means that it is the last. */
  private List<String> scroll(int next) {
    var result = Json.object("points", List.of(hits(0, 1)));
    result.put("next_page_offset", next < 0 ? null : next);
    return verdict(judge -> judge.scroll(Ranking.byId(ANN, Order.ID, 2), Content.ALL, result));
  }

  private List<String> groups(boolean looksUp, JsonNode... groups) {
    return verdict(
        judge -> judge.groups(nearest(2), 4, Content.ALL, looksUp, Json.of(List.of(groups))));
  }

  private List<String> facet(String hits) {
    return verdict(judge -> judge.facet(_ -> true, Version::owner, Json.quoted(hits)));
  }

  private List<String> matrix(JsonNode... pairs) {
    return verdict(judge -> judge.matrix(ANN, 2, 1, List.of(pairs)));
  }

  private List<String> verdict(Consumer<Judge> response) {
    var judge = new Judge(versions.since(began));
    response.accept(judge);
    return judge.violations().stream().map(Violation::kind).distinct().toList();
  }
}
