package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.cluster.api.points.DistanceMatrix;
import io.sampo.cluster.api.points.GroupOrBatchResultPage;
import io.sampo.cluster.api.points.PointGroup;
import io.sampo.cluster.api.points.QueryResult;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.api.points.ScrollPage;
import io.sampo.http.json.JsonFragmentWriter;
import io.sampo.http.json.JsonValueWriter;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Writes the results of reads page by page. */
public final class PagedResultWriter {
  /** Maximum heap size of the facet values in one page. */
  private static final long FACET_PAGE_BYTES = 1 << 20;

  /** Writes a result, or a part of one, as JSON. */
  @FunctionalInterface
  public interface Part<T> {
    void write(T value, JsonGenerator out) throws IOException;
  }

  private PagedResultWriter() {}

  /** Writes points as an array. */
  public static JsonFragmentWriter records(ResultPage<List<PointRecord>> first) {
    return array(pages(first, each(PointJsonWriter::record)));
  }

  /** Writes points as an array, each with a hash in place of its vectors. */
  public static JsonFragmentWriter hashedRecords(ResultPage<List<PointRecord>> first) {
    return array(pages(first, each(PointJsonWriter::hashedRecord)));
  }

  /** Writes a scroll result. {@code next_page_offset} is written even if it is {@code null}. */
  public static JsonFragmentWriter scroll(ResultPage<ScrollPage> first) {
    var points =
        pages(
            first,
            (page, out) -> each(PointJsonWriter::record).write(page.points(), out),
            (last, out) -> {
              out.writeEndArray();
              out.writeFieldName("next_page_offset");
              PointJsonWriter.offset(last.next(), out);
              out.writeEndObject();
            });
    return JsonFragmentWriter.of(out -> startList("points", out)).then(points);
  }

  /** Writes hits as a plain array, as the legacy endpoints return them. */
  public static JsonFragmentWriter hits(ResultPage<List<ScoredPoint>> first) {
    return array(pages(first, each(PointJsonWriter::hit)));
  }

  public static JsonFragmentWriter query(ResultPage<List<ScoredPoint>> first) {
    return list("points", pages(first, each(PointJsonWriter::hit)));
  }

  /** Writes an array of hit arrays, as the legacy batch endpoints return them. */
  public static JsonFragmentWriter hitLists(ResultPage<GroupOrBatchResultPage<QueryResult>> first) {
    return array(
        pages(
            first,
            new Nested<>(
                JsonGenerator::writeStartArray,
                QueryResult::hits,
                (_, out) -> out.writeEndArray())));
  }

  /** Writes the results of a query batch. */
  public static JsonFragmentWriter queries(ResultPage<GroupOrBatchResultPage<QueryResult>> first) {
    return array(
        pages(
            first,
            new Nested<>(
                out -> startList("points", out), QueryResult::hits, PagedResultWriter::endQuery)));
  }

  private static void endQuery(QueryResult result, JsonGenerator out) throws IOException {
    out.writeEndArray();
    var error = result.error();
    if (error != null) {
      out.writeObjectFieldStart("error");
      out.writeStringField("code", ApiJson.nameOf(error.code()));
      out.writeStringField("message", error.message());
      if (error.point() != null) {
        out.writeFieldName("point_id");
        PointJsonWriter.id(error.point(), out);
      }
      out.writeEndObject();
    }
    out.writeEndObject();
  }

  public static JsonFragmentWriter groups(ResultPage<GroupOrBatchResultPage<PointGroup>> first) {
    return list(
        "groups",
        pages(
            first,
            new Nested<>(
                out -> startList("hits", out), PointGroup::hits, PagedResultWriter::endGroup)));
  }

  /** Writes facet values with their point counts. */
  public static JsonFragmentWriter facet(List<FacetHit> hits) {
    return list("hits", pages(facetPage(hits, 0), each(PagedResultWriter::facetHit)));
  }

  private static ResultPage<List<FacetHit>> facetPage(List<FacetHit> hits, int from) {
    int to = from;
    for (long bytes = 0; to < hits.size() && bytes < FACET_PAGE_BYTES; to++) {
      bytes += ResultHeapSizeEstimator.of(hits.get(to).value());
    }
    int next = to;
    return new ResultPage<>(
        hits.subList(from, to),
        to == hits.size() ? null : () -> CompletableFuture.completedFuture(facetPage(hits, next)));
  }

  /** Writes a distance matrix as a list of point pairs. */
  public static JsonFragmentWriter pairs(ResultPage<DistanceMatrix> first) {
    var ids = first.content().ids();
    return list("pairs", cells(first, (cell, out) -> pair(cell, ids, out)));
  }

  /**
   * Writes a distance matrix as parallel arrays of rows, columns and scores, with one pass over the
   * pages per array.
   */
  public static JsonFragmentWriter offsets(ResultPage<DistanceMatrix> first) {
    return JsonFragmentWriter.of(out -> startList("offsets_row", out))
        .then(cells(first, (cell, out) -> out.writeNumber(cell.row())))
        .then(nextList("offsets_col"))
        .then(cells(first, (cell, out) -> out.writeNumber(cell.column())))
        .then(nextList("scores"))
        .then(cells(first, (cell, out) -> PointJsonWriter.number(cell.score(), out)))
        .then(nextList("ids"))
        .then(
            JsonFragmentWriter.of(
                out -> each(PointJsonWriter::id).write(first.content().ids(), out)))
        .then(JsonFragmentWriter.of(PagedResultWriter::endList));
  }

  private static JsonFragmentWriter cells(
      ResultPage<DistanceMatrix> first, Part<DistanceMatrix.Cell> cell) {
    return pages(first.map(DistanceMatrix::cells), each(cell));
  }

  private static <T> JsonFragmentWriter pages(ResultPage<T> page, Part<T> content) {
    return pages(page, content, (_, _) -> {});
  }

  private static <T> JsonFragmentWriter pages(
      ResultPage<T> page, Part<T> content, Part<T> afterLast) {
    return out -> {
      content.write(page.content(), out);
      var next = page.next();
      if (next == null) {
        afterLast.write(page.content(), out);
        return null;
      }
      return () -> next.get().thenApply(later -> pages(later, content, afterLast));
    };
  }

  private static <T> Part<List<T>> each(Part<T> element) {
    return (list, out) -> {
      for (var value : list) {
        element.write(value, out);
      }
    };
  }

  private static JsonFragmentWriter array(JsonFragmentWriter elements) {
    return JsonFragmentWriter.of(JsonGenerator::writeStartArray)
        .then(elements)
        .then(JsonFragmentWriter.of(JsonGenerator::writeEndArray));
  }

  private static JsonFragmentWriter list(String name, JsonFragmentWriter elements) {
    return JsonFragmentWriter.of(out -> startList(name, out))
        .then(elements)
        .then(JsonFragmentWriter.of(PagedResultWriter::endList));
  }

  private static JsonFragmentWriter nextList(String name) {
    return JsonFragmentWriter.of(out -> {
      out.writeEndArray();
      out.writeArrayFieldStart(name);
    });
  }

  private static void startList(String name, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeArrayFieldStart(name);
  }

  private static void endList(JsonGenerator out) throws IOException {
    out.writeEndArray();
    out.writeEndObject();
  }

  /**
   * Writes a paged list of groups or batch results. The hits of one group or result may span
   * several pages.
   */
  private static final class Nested<T> implements Part<GroupOrBatchResultPage<T>> {
    private final JsonValueWriter beforeHits;
    private final Function<T, List<ScoredPoint>> hits;
    private final Part<T> afterHits;
    private boolean isOpen;

    Nested(JsonValueWriter beforeHits, Function<T, List<ScoredPoint>> hits, Part<T> afterHits) {
      this.beforeHits = beforeHits;
      this.hits = hits;
      this.afterHits = afterHits;
    }

    @Override
    public void write(GroupOrBatchResultPage<T> page, JsonGenerator out) throws IOException {
      int left = page.items().size();
      for (var item : page.items()) {
        if (!isOpen) {
          beforeHits.write(out);
        }
        each(PointJsonWriter::hit).write(hits.apply(item), out);
        isOpen = --left == 0 && page.continues();
        if (!isOpen) {
          afterHits.write(item, out);
        }
      }
    }
  }

  /** Closes the list of a group's hits, and writes the rest of the group. */
  private static void endGroup(PointGroup group, JsonGenerator out) throws IOException {
    out.writeEndArray();
    out.writeFieldName("id");
    switch (group.id()) {
      case PointGroup.Id.Text(var value) -> out.writeString(value);
      case PointGroup.Id.Int(var value) -> out.writeNumber(value);
      case PointGroup.Id.Unsigned(var value) -> PointJsonWriter.unsigned(value, out);
    }
    var lookup = group.lookup();
    if (lookup != null) {
      out.writeFieldName("lookup");
      PointJsonWriter.record(lookup, out);
    }
    out.writeEndObject();
  }

  /** Writes a facet value and its point count. */
  private static void facetHit(FacetHit hit, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeFieldName("value");
    switch (hit.value()) {
      case FacetValue.Text(var value) -> out.writeString(value);
      case FacetValue.Int(var value) -> out.writeNumber(value);
      case FacetValue.Bool(var value) -> out.writeBoolean(value);
    }
    out.writeNumberField("count", hit.count());
    out.writeEndObject();
  }

  /** Writes one distance with the ids of its two points. */
  private static void pair(DistanceMatrix.Cell cell, List<PointId> ids, JsonGenerator out)
      throws IOException {
    out.writeStartObject();
    out.writeFieldName("a");
    PointJsonWriter.id(ids.get(cell.row()), out);
    out.writeFieldName("b");
    PointJsonWriter.id(ids.get(cell.column()), out);
    out.writeFieldName("score");
    PointJsonWriter.number(cell.score(), out);
    out.writeEndObject();
  }
}
