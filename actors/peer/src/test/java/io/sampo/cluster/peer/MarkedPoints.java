package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.FieldSchema.FieldType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A model of a collection in which every written value has a unique <em>marker</em>: eight bytes
 * that a search of files can find. Not thread-safe.
 */
final class MarkedPoints {
  static final Map<String, FieldType> INDEXES =
      Map.of(
          "keyword", FieldType.KEYWORD,
          "text", FieldType.TEXT,
          "integer", FieldType.INTEGER,
          "float", FieldType.FLOAT,
          "geo", FieldType.GEO);
  static final int DIMENSION = 64;

  /** A payload value or a vector. */
  private record Value(Object content, long marker) {}

  private final SplittableRandom random;
  private final List<String> vectors = new ArrayList<>(List.of("dense", "multi", "sparse", "old"));

  /** The values of each point, by payload key or vector name. */
  private final TreeMap<Long, Map<String, Value>> points = new TreeMap<>();

  /** The payload key or vector name of each marker that was ever written. */
  private final Map<Long, String> kinds = new HashMap<>();

  MarkedPoints(long seed) {
    random = new SplittableRandom(seed);
  }

  void upsert(TestNode peer, long from, long to) {
    upsert(peer, LongStream.range(from, to).boxed().toList(), Map.of());
  }

  /** Writes points that have already expired by the field {@code at}. */
  void upsertExpired(TestNode peer, long from, long to, Instant at) {
    var ids = LongStream.range(from, to).boxed().toList();
    upsert(peer, ids, Map.of("at", new Value(at.toString(), 0)));
    ids.forEach(points::remove);
  }

  private void upsert(TestNode peer, List<Long> ids, Map<String, Value> more) {
    var batch = new ArrayList<Point>();
    for (long id : ids) {
      var values = draw(Stream.concat(new TreeSet<>(INDEXES.keySet()).stream(), vectors.stream()));
      values.putAll(more);
      points.put(id, values);
      batch.add(new Point(PointId.num(id), vectorsOf(values), payloadOf(values)));
    }
    send(peer, new UpdateRequest.Upsert(batch, UpdateRequest.UpdateMode.UPSERT, null, null));
  }

  /** Deletes or overwrites a random part of a random point. */
  void change(TestNode peer) {
    long id = List.copyOf(points.keySet()).get(random.nextInt(points.size()));
    var point = Objects.requireNonNull(points.get(id));
    var ids = new PointSelector.Ids(List.of(PointId.num(id)));
    var key = List.copyOf(new TreeSet<>(INDEXES.keySet())).get(random.nextInt(INDEXES.size()));
    var vector = vectors.get(random.nextInt(vectors.size()));
    switch (random.nextInt(9)) {
      case 0 -> upsert(peer, List.of(id), Map.of());
      case 1 -> {
        points.remove(id);
        send(peer, new UpdateRequest.Delete(ids, null));
      }
      case 2 -> {
        points.remove(id);
        send(peer, new UpdateRequest.Delete(ids, null));
        var late = new UpdateRequest.SetPayload(payloadOf(draw(Stream.of(key))), ids, null, null);
        get(peer.node().points().update("c", late, UpdateFixtures.WAIT).handle((_, _) -> true));
      }
      case 3 -> {
        var values = draw(Stream.of(key));
        point.putAll(values);
        send(peer, new UpdateRequest.SetPayload(payloadOf(values), ids, null, null));
      }
      case 4 -> {
        point.keySet().removeAll(INDEXES.keySet());
        point.putAll(draw(Stream.of(key)));
        send(peer, new UpdateRequest.OverwritePayload(payloadOf(point), ids, null));
      }
      case 5 -> {
        point.remove(key);
        send(peer, new UpdateRequest.DeletePayload(List.of(JsonPath.of(key)), ids, null));
      }
      case 6 -> {
        point.keySet().removeAll(INDEXES.keySet());
        send(peer, new UpdateRequest.ClearPayload(ids, null));
      }
      case 7 -> {
        var values = draw(Stream.of(vector));
        point.putAll(values);
        var update = new PointVectors(PointId.num(id), vectorsOf(values));
        send(peer, new UpdateRequest.UpdateVectors(List.of(update), null, null));
      }
      default -> {
        point.remove(vector);
        var one = List.of(PointId.num(id));
        send(peer, new UpdateRequest.DeleteVectors(one, null, List.of(vector), null));
      }
    }
  }

  /** Gives a point a payload key whose name is a marker, and deletes it. */
  void addAndDeleteKey(TestNode peer) {
    var name = draw("keyword");
    kinds.put(name.marker(), "name");
    var key = (String) name.content();
    var ids = new PointSelector.Ids(List.of(PointId.num(points.firstKey())));
    send(peer, new UpdateRequest.SetPayload(Payloads.encode(Map.of(key, true)), ids, null, null));
    send(peer, new UpdateRequest.DeletePayload(List.of(JsonPath.of(key)), ids, null));
  }

  void dropVector(TestNode peer, String name) {
    vectors.remove(name);
    points.values().forEach(point -> point.remove(name));
    get(peer.node().collections().deleteVectorName("c", name, WriteOptions.WAIT));
  }

  private static void send(TestNode peer, UpdateRequest update) {
    get(peer.node().points().update("c", update, UpdateFixtures.WAIT));
  }

  private Map<String, Value> draw(Stream<String> names) {
    var values = new TreeMap<String, Value>();
    names.forEach(name -> values.put(name, draw(name)));
    values.forEach((name, value) -> kinds.put(value.marker(), name));
    return values;
  }

  /** Payloads store numbers big-endian, and vectors little-endian. */
  private Value draw(String name) {
    var letters = new byte[2 * Long.BYTES];
    for (int i = 0; i < letters.length; i++) {
      letters[i] = (byte) random.nextInt('a', 'z' + 1);
    }
    var word = new String(letters, US_ASCII);
    long ofWord = ByteBuffer.wrap(letters).getLong(Long.BYTES); // an index may share prefixes
    long integer = random.nextLong(1L << 60, Long.MAX_VALUE);
    double real = random.nextDouble(1, 80);
    var floats = new float[name.equals("multi") ? random.nextInt(1, 4) * DIMENSION : DIMENSION];
    for (int i = 0; i < floats.length; i++) {
      floats[i] = (float) random.nextGaussian();
    }
    var start = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    long ofFloats =
        start.putFloat(floats[0]).putFloat(floats[1]).order(ByteOrder.BIG_ENDIAN).getLong(0);
    return switch (name) {
      case "keyword" -> new Value(word, ofWord);
      case "text" -> new Value("the " + word + " ends", ofWord);
      case "integer" -> new Value(integer, integer);
      case "float" -> new Value(real, Double.doubleToLongBits(real));
      case "geo" -> new Value(Map.of("lat", real, "lon", 1.5), Double.doubleToLongBits(real));
      case "multi" -> new Value(new VectorValue.Multi(floats, DIMENSION), ofFloats);
      case "sparse" ->
          new Value(new VectorValue.Sparse(new int[] {1, 7}, Arrays.copyOf(floats, 2)), ofFloats);
      default -> new Value(new VectorValue.Dense(floats), ofFloats);
    };
  }

  @SuppressWarnings("NullAway") // javac drops the @Nullable in the type of the payload's values
  private static Payload payloadOf(Map<String, Value> values) {
    var payload = new TreeMap<String, Object>();
    values.forEach((name, value) -> payload.put(name, value.content()));
    payload.values().removeIf(VectorValue.class::isInstance);
    return Payloads.encode(payload);
  }

  private static Map<String, VectorValue> vectorsOf(Map<String, Value> values) {
    var vectors = new TreeMap<String, VectorValue>();
    values.forEach((name, value) -> {
      if (value.content() instanceof VectorValue vector) {
        vectors.put(name, vector);
      }
    });
    return vectors;
  }

  /** Returns the kinds of the markers in some bytes: of the live values, or of all others. */
  Set<String> kindsIn(byte[] bytes, boolean areLive) {
    var live = new HashSet<Long>();
    points.values().forEach(point -> point.values().forEach(value -> live.add(value.marker())));
    var wanted =
        kinds.keySet().stream()
            .filter(marker -> live.contains(marker) == areLive)
            .mapToLong(Long::longValue)
            .toArray();
    var markers = new HashMap<Long, Long>();
    var hashes = new boolean[1 << 20];
    for (long marker : wanted) {
      for (long form : new long[] {marker, Long.reverseBytes(marker)}) {
        markers.put(form, marker);
        hashes[Long.hashCode(form) >>> 12] = true;
      }
    }
    var found = new TreeSet<String>();
    long window = 0;
    for (byte next : bytes) {
      window = window << Byte.SIZE | Byte.toUnsignedLong(next);
      if (hashes[Long.hashCode(window) >>> 12] && markers.containsKey(window)) {
        found.add(Objects.requireNonNull(kinds.get(markers.get(window))));
      }
    }
    return found;
  }

  /** Checks that a collection has exactly these points. */
  void assertEqualTo(TestNode peer, String collection) {
    var stored = scroll(peer, collection, Filter.ALL);
    assertThat(stored.stream().map(PointRecord::id))
        .containsExactlyElementsOf(points.keySet().stream().map(PointId::num).toList());
    var expected = points.values().iterator();
    for (var point : stored) {
      var values = expected.next();
      assertThat(new TreeMap<>(Objects.requireNonNull(point.vectors())))
          .usingRecursiveComparison()
          .isEqualTo(vectorsOf(values));
      assertThat(Payloads.decode(Objects.requireNonNull(point.payload())))
          .isEqualTo(Payloads.decode(payloadOf(values)));
    }
  }

  private static List<PointRecord> scroll(TestNode peer, String collection, Filter filter) {
    var scroll =
        new PointRead.Scroll(
            null, 10_000, filter, PayloadSelector.ALL, VectorSelector.ALL, null, null);
    return get(peer.node().points().read(collection, scroll, ReadOptions.DEFAULT)).points();
  }
}
