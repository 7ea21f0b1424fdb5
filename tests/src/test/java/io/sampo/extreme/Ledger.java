package io.sampo.extreme;

import io.qdrant.client.PointIdFactory;
import io.qdrant.client.ValueFactory;
import io.qdrant.client.VectorsFactory;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.UpsertPoints;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A collection in which every point is written once, and the record of the writes that the server
 * acknowledged. No other request changes it. Thread-safe.
 */
final class Ledger {
  private static final Target TARGET = new Target("ledger", 2, 1);
  static final String PATH = TARGET.path();
  private static final int POINT_BYTES = 300;
  private static final int PAGE_POINTS = 5000;

  /** Counts down from 2^64 - 1. */
  private final AtomicLong lastId = new AtomicLong();

  /** The hash code of the text of each acknowledged point. */
  private final Map<Long, Integer> acknowledged = new ConcurrentHashMap<>();

  private record Entry(long id, String text) {}

  void create(Client client) {
    var vectors = Map.of("size", TARGET.dimension(), "distance", "Dot");
    client.require("PUT", PATH, Map.of("vectors", vectors, "shard_number", 8));
  }

  /** Upserts new points over REST or gRPC, mostly without waiting until they are applied. */
  void write(Draw draw, Sender sender) {
    boolean waits = draw.oneIn(4);
    var values = new Values(draw, TARGET, Endpoint.Effect.UPSERT_POINTS);
    var entries =
        draw.list(() -> {
          draw.spend(POINT_BYTES);
          return new Entry(lastId.decrementAndGet(), values.text());
        });
    if (sender.send(draw.oneIn(2) ? rest(entries, waits) : grpc(entries, waits)).succeeded()) {
      entries.forEach(entry -> acknowledged.put(entry.id(), entry.text().hashCode()));
    }
  }

  private static Request rest(List<Entry> entries, boolean waits) {
    var points = new ArrayList<Object>();
    for (var entry : entries) {
      var id = new BigInteger(Long.toUnsignedString(entry.id()));
      points.add(
          Map.of("id", id, "vector", List.of(1, 2), "payload", Map.of("text", entry.text())));
    }
    return new Request.Rest("PUT", PATH + "/points?wait=" + waits, Map.of("points", points));
  }

  private static Request grpc(List<Entry> entries, boolean waits) {
    var upsert = UpsertPoints.newBuilder().setCollectionName(TARGET.name()).setWait(waits);
    for (var entry : entries) {
      upsert.addPoints(
          PointStruct.newBuilder()
              .setId(PointIdFactory.id(entry.id()))
              .setVectors(VectorsFactory.vectors(1f, 2f))
              .putPayload("text", ValueFactory.value(entry.text())));
    }
    return new Request.Grpc("qdrant.Points/Upsert", upsert.build());
  }

  int acknowledgedPoints() {
    return acknowledged.size();
  }

  /** The ids of the acknowledged points that are missing or have another payload. */
  List<String> lostPoints(Client client) {
    var lost = new HashMap<>(acknowledged);
    var scroll = new HashMap<String, Object>(Map.of("limit", PAGE_POINTS));
    while (true) {
      var page = client.require("POST", PATH + "/points/scroll", scroll);
      for (var point : page.path("points")) {
        lost.remove(
            point.path("id").bigIntegerValue().longValue(),
            point.at("/payload/text").asText().hashCode());
      }
      if (!page.hasNonNull("next_page_offset")) {
        return lost.keySet().stream().sorted().map(Long::toUnsignedString).toList();
      }
      scroll.put("offset", page.get("next_page_offset"));
    }
  }
}
