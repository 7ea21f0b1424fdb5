package io.sampo.http.json.response;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.DistanceMatrix;
import io.sampo.cluster.api.points.GroupOrBatchResultPage;
import io.sampo.cluster.api.points.PointGroup;
import io.sampo.cluster.api.points.QueryResult;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.http.json.JsonFragmentWriter;
import io.sampo.http.json.JsonValueWriter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that a result's JSON does not depend on its page boundaries. */
class PagedResultWriterTest {
  private static ScoredPoint hit(long id) {
    return ScoredPoint.unscored(PointId.num(id));
  }

  private static QueryResult result(ScoredPoint... hits) {
    return new QueryResult(List.of(hits), null);
  }

  private static <T> ResultPage<T> pages(List<T> contents) {
    var first = ResultPage.of(contents.getFirst());
    return contents.size() == 1
        ? first
        : first.followedBy(
            () -> CompletableFuture.completedFuture(pages(contents.subList(1, contents.size()))));
  }

  private static String text(JsonFragmentWriter first) {
    JsonValueWriter all =
        out -> {
          for (var next = first.write(out); next != null; ) {
            next = next.get().toCompletableFuture().join().write(out);
          }
        };
    return new String(all.toBytes(), UTF_8)
        .replace(",\"version\":0,\"score\":1.0", "")
        .replace('"', '\'');
  }

  @Test
  void theListsOfABatchSpanPages() {
    var batch =
        pages(
            List.of(
                new GroupOrBatchResultPage<>(List.of(result(), result(hit(1))), true),
                new GroupOrBatchResultPage<>(List.of(result(hit(2))), false),
                new GroupOrBatchResultPage<>(List.of(result(hit(3))), false)));

    assertThat(text(PagedResultWriter.queries(batch)))
        .isEqualTo("[{'points':[]},{'points':[{'id':1},{'id':2}]},{'points':[{'id':3}]}]");
    assertThat(text(PagedResultWriter.hitLists(batch)))
        .isEqualTo("[[],[{'id':1},{'id':2}],[{'id':3}]]");
  }

  @Test
  void aGroupEndsWithTheLookupOfItsLastPart() {
    var id = new PointGroup.Id.Int(9);
    var groups =
        pages(
            List.of(
                new GroupOrBatchResultPage<>(
                    List.of(new PointGroup(id, List.of(hit(1)), null)), true),
                new GroupOrBatchResultPage<>(
                    List.of(new PointGroup(id, List.of(), hit(9).toRecord())), false)));

    assertThat(text(PagedResultWriter.groups(groups)))
        .isEqualTo("{'groups':[{'hits':[{'id':1}],'id':9,'lookup':{'id':9}}]}");
  }

  @Test
  void offsetsPassOverAllPagesForEachList() {
    List<PointId> ids = List.of(PointId.num(5), PointId.num(6));
    var matrix =
        pages(
            List.of(
                new DistanceMatrix(ids, List.of(new DistanceMatrix.Cell(0, 1, 2))),
                new DistanceMatrix(ids, List.of(new DistanceMatrix.Cell(1, 0, 3)))));

    assertThat(text(PagedResultWriter.offsets(matrix)))
        .isEqualTo("{'offsets_row':[0,1],'offsets_col':[1,0],'scores':[2.0,3.0],'ids':[5,6]}");
  }
}
