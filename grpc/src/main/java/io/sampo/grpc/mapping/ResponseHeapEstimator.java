package io.sampo.grpc.mapping;

import io.sampo.cluster.api.points.DistanceMatrix;
import io.sampo.cluster.api.points.PointGroup;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PrefetchResult;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reserves heap for the protobuf objects of a response before they are built. A payload of small
 * values takes up to a hundred times more heap as messages than in its stored encoding.
 */
public final class ResponseHeapEstimator {
  /** Results up to this size are not counted against the memory budget, as they are short-lived. */
  private static final long MAX_UNRESERVED_BYTES = 32 << 10;

  /** Heap per point, group, facet hit or matrix pair, including its id messages. */
  private static final long ITEM_BYTES = 400;

  /** Heap per matrix cell: a row, a column and a score in growable lists. */
  private static final long OFFSET_BYTES = 32;

  private static final long SCALAR_BYTES = 64;
  private static final long PREFETCH_RESULT_BYTES = 128;
  private static final long STRING_BYTES = 96;
  private static final long LIST_BYTES = 200;
  private static final long STRUCT_BYTES = 320;

  /**
   * Maximum extra heap for sending each dense vector twice. Small responses fill both the current
   * protobuf field and the deprecated one that older clients read.
   */
  private static final long MAX_DOUBLED_BYTES = 4 << 20;

  private ResponseHeapEstimator() {}

  static void reserveRecords(Reservation memory, List<PointRecord> records) {
    if (records.stream().mapToLong(ResultHeapSizeEstimator::of).sum() > MAX_UNRESERVED_BYTES) {
      reserve(memory, records.stream());
    }
  }

  static void reserveHits(Reservation memory, List<List<ScoredPoint>> lists) {
    long bytes = 0;
    for (var hits : lists) {
      for (var hit : hits) {
        bytes += ResultHeapSizeEstimator.of(hit);
      }
    }
    if (bytes > MAX_UNRESERVED_BYTES) {
      reserve(memory, lists.stream().flatMap(List::stream).map(ScoredPoint::toRecord));
      memory.grow(
          PREFETCH_RESULT_BYTES
              * lists.stream()
                  .flatMap(List::stream)
                  .mapToLong(hit -> PrefetchResult.count(hit.prefetch()))
                  .sum());
    }
  }

  /** Reserves heap for groups and their lookup points, but not for their hits. */
  public static void reserveGroups(Reservation memory, List<PointGroup> groups) {
    memory.grow(groups.size() * ITEM_BYTES);
    reserveRecords(
        memory, groups.stream().flatMap(group -> Stream.ofNullable(group.lookup())).toList());
  }

  public static List<FacetHit> reserveFacet(Reservation memory, List<FacetHit> hits) {
    memory.grow(hits.size() * ITEM_BYTES);
    return hits;
  }

  public static DistanceMatrix reservePairs(Reservation memory, DistanceMatrix matrix) {
    memory.grow(matrix.cells().size() * ITEM_BYTES);
    return matrix;
  }

  public static DistanceMatrix reserveOffsets(Reservation memory, DistanceMatrix matrix) {
    memory.grow(matrix.cells().size() * OFFSET_BYTES + matrix.ids().size() * ITEM_BYTES);
    return matrix;
  }

  private static void reserve(Reservation memory, Stream<PointRecord> points) {
    long bytes = 0;
    long vectorBytes = 0;
    for (var each = points.iterator(); each.hasNext(); ) {
      var point = each.next();
      bytes += ITEM_BYTES + (point.payload() == null ? 0 : payloadBytes(point.payload().cbor()));
      vectorBytes += point.vectors() == null ? 0 : vectorBytes(point.vectors());
    }
    memory.grow(bytes + vectorBytes + Math.min(vectorBytes, MAX_DOUBLED_BYTES));
  }

  private static long payloadBytes(byte[] cbor) {
    long bytes = 0;
    for (int at = 0; at < cbor.length; ) {
      boolean isContainer = Cbor.isArray(cbor, at) || Cbor.isMap(cbor, at);
      bytes +=
          switch (Cbor.type(cbor, at)) {
            case STRING -> STRING_BYTES + 2L * Cbor.count(cbor, at);
            case ARRAY -> LIST_BYTES;
            case MAP -> STRUCT_BYTES;
            case INTEGER, UNSIGNED, REAL, BOOL, NULL -> SCALAR_BYTES;
          };
      at = isContainer ? Cbor.content(cbor, at) : Cbor.skip(cbor, at);
    }
    return bytes;
  }

  /** Estimates the heap of vector messages. Protobuf's float lists over-allocate by up to half. */
  private static long vectorBytes(Map<String, VectorValue> vectors) {
    long lists = 0;
    for (var vector : vectors.values()) {
      lists += vector instanceof VectorValue.Multi multi ? multi.rows() : 1;
    }
    return lists * LIST_BYTES + ResultHeapSizeEstimator.of(null, vectors) * 3 / 2;
  }
}
