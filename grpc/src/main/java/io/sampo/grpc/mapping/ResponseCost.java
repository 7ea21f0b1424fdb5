package io.sampo.grpc.mapping;

import io.sampo.storage.model.DistanceMatrix;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.PointGroup;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.shard.HeapSizes;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reserves the heap that the protobuf objects of a response take, before they are built. A payload
 * of small values is up to a hundred times larger as messages than as it is stored.
 */
public final class ResponseCost {
  /** Smaller results need no reservation: their messages live only while one thread builds them. */
  private static final long MAX_UNRESERVED_BYTES = 32 << 10;

  /** A point, group, facet hit or pair, with the messages of its ids. */
  private static final long ITEM_BYTES = 400;

  /** A row, a column and a score in lists that grow. */
  private static final long OFFSET_BYTES = 32;

  private static final long SCALAR_BYTES = 64;
  private static final long STRING_BYTES = 96;
  private static final long LIST_BYTES = 200;
  private static final long STRUCT_BYTES = 320;

  /** Vectors up to this size in all are sent in both of their {@linkplain VectorForm forms}. */
  private static final long MAX_DOUBLED_BYTES = 4 << 20;

  private ResponseCost() {}

  static void reserveRecords(Reservation memory, List<PointRecord> records) {
    if (records.stream().mapToLong(HeapSizes::of).sum() > MAX_UNRESERVED_BYTES) {
      reserve(memory, records.stream());
    }
  }

  static void reserveHits(Reservation memory, List<List<ScoredPoint>> lists) {
    long bytes = 0;
    for (var hits : lists) {
      for (var hit : hits) {
        bytes += HeapSizes.of(hit);
      }
    }
    if (bytes > MAX_UNRESERVED_BYTES) {
      reserve(memory, lists.stream().flatMap(List::stream).map(ScoredPoint::toRecord));
    }
  }

  /** For the groups and their lookups, without their hits. */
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

  /** Lists of floats grow by half, so they take up to one and a half times their content. */
  private static long vectorBytes(Map<String, VectorValue> vectors) {
    long lists = 0;
    for (var vector : vectors.values()) {
      lists += vector instanceof VectorValue.Multi multi ? multi.rows() : 1;
    }
    return lists * LIST_BYTES + HeapSizes.of(null, vectors) * 3 / 2;
  }
}
