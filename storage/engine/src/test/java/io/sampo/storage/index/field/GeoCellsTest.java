package io.sampo.storage.index.field;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.column.Ints;
import io.sampo.storage.index.column.Longs;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.GeoBoundingBox;
import io.sampo.storage.model.Condition.GeoPolygon;
import io.sampo.storage.model.Condition.GeoRadius;
import io.sampo.storage.model.GeoPoint;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.payload.GeoPredicates;
import java.lang.foreign.Arena;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.roaringbitmap.RoaringBitmap;

class GeoCellsTest {
  private static final double[][] HOT_SPOTS = {
    {180, 0}, {-180, 60}, {0, 90}, {30, -89.9}, {13.4, 52.5}, {0, 0}
  };

  private final SplittableRandom random = new SplittableRandom(1);
  private final List<GeoPoint> points = Stream.generate(this::point).limit(4_000).toList();
  private final GeoCells cells = write(points);

  @Test
  void coversEveryLocationOfACircle() {
    for (int i = 0; i < 400; i++) {
      var circle = new GeoRadius(point(), Math.pow(10, random.nextDouble(0, 7.5)));
      assertCovers(GeoPredicates.radius(circle), circle);
    }
  }

  @Test
  void coversEveryLocationOfABox() {
    for (int i = 0; i < 400; i++) {
      var box = new GeoBoundingBox(point(), point());
      assertCovers(GeoPredicates.box(box), box);
    }
  }

  @Test
  void coversEveryLocationOfAPolygonWithHoles() {
    for (int i = 0; i < 400; i++) {
      var polygon = new GeoPolygon(ring(), Stream.generate(this::ring).limit(i % 3).toList());
      assertCovers(GeoPredicates.polygon(polygon), polygon);
    }
  }

  @Test
  void testsFewLocationsOfALargeShape() {
    var grid =
        write(
            IntStream.range(0, 250_000)
                .mapToObj(i -> new GeoPoint(10 + i % 500 * 0.02, 50 + (i - i % 500) * 0.00004))
                .toList());
    var northWest = new GeoPoint(11, 59);
    var southEast = new GeoPoint(19, 51);
    var triangle = List.of(northWest, southEast, new GeoPoint(19.5, 59.5), northWest);

    for (var shape :
        List.of(
            GeoPredicates.radius(new GeoRadius(new GeoPoint(15, 55), 300_000)),
            GeoPredicates.box(new GeoBoundingBox(northWest, southEast)),
            GeoPredicates.polygon(new GeoPolygon(triangle, List.of())))) {
      var cover = grid.cover(shape, Integer.MAX_VALUE);
      assertThat(GeoCells.Cover.count(cover.boundary())).isBetween(1L, cover.size() / 5);
    }
  }

  /** With 2 locations a row, the last row still has the number of the last location. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void lookupFindsTheSameRowsAsAScan(int locationsPerRow) {
    var all = Stream.generate(this::point).limit(40_000).toList();
    var coordinates =
        all.stream()
            .flatMapToDouble(point -> DoubleStream.of(point.lon(), point.lat()))
            .mapToLong(Double::doubleToRawLongBits)
            .toArray();
    var numbers = IntStream.range(0, all.size()).map(i -> i | (locationsPerRow - 1)).toArray();
    var rows = Ints.of(numbers, all.size());
    var values = Longs.of(coordinates, coordinates.length);
    var indexed = RowBitmap.of(RoaringBitmap.bitmapOf(numbers));
    var scanned = new GeoIndex(rows, values, indexed, null);
    var lookedUp = new GeoIndex(rows, values, indexed, write(all));

    for (int i = 0; i < 100; i++) {
      var circle = new GeoRadius(point(), Math.pow(10, random.nextDouble(0, 7.5)));
      var condition =
          new Condition.Field(
              JsonPath.of("place"), null, null, null, null, circle, null, null, null, null);
      assertThat(lookedUp.rows(condition, all.size(), null))
          .as("%s", circle)
          .isEqualTo(scanned.rows(condition, all.size(), null));
    }
  }

  private void assertCovers(GeoPredicates.GeoShape shape, Object given) {
    var matches = new RoaringBitmap();
    for (int i = 0; i < points.size(); i++) {
      if (shape.test(points.get(i).lon(), points.get(i).lat())) {
        matches.add(i);
      }
    }
    assertThat(matches.stream().mapToObj(i -> points.get(i).lat()))
        .allMatch(lat -> lat >= shape.bottom() && lat <= shape.top());
    for (int maxSquares : new int[] {4, Integer.MAX_VALUE}) {
      var cover = cells.cover(shape, maxSquares);
      var inside = locations(cover.inside());
      var covered = RoaringBitmap.or(inside, locations(cover.boundary()));
      assertThat(RoaringBitmap.andNot(inside, matches)).as("%s", given).isEmpty();
      assertThat(RoaringBitmap.andNot(matches, covered)).as("%s", given).isEmpty();
      assertThat(covered.getLongCardinality()).isEqualTo(cover.size());
    }
  }

  private RoaringBitmap locations(List<GeoCells.Square> squares) {
    var set = new RowSet(points.size());
    cells.addTo(set, squares);
    return set.toBitmap();
  }

  private List<GeoPoint> ring() {
    var first = point();
    return List.of(first, point(), point(), point(), first);
  }

  /** Returns a point at any distance from a pole, the antimeridian or another place. */
  private GeoPoint point() {
    var spot = HOT_SPOTS[random.nextInt(HOT_SPOTS.length)];
    double spread = Math.pow(10, random.nextDouble(-5, 2));
    return new GeoPoint(
        Math.clamp(spot[0] + spread * random.nextGaussian(), -180, 180),
        Math.clamp(spot[1] + spread * random.nextGaussian(), -90, 90));
  }

  private static GeoCells write(List<GeoPoint> points) {
    var values =
        points.stream()
            .flatMapToDouble(point -> DoubleStream.of(point.lon(), point.lat()))
            .mapToLong(Double::doubleToRawLongBits)
            .toArray();
    var parts =
        List.of(
            Longs.of(values, 1_000),
            Longs.of(Arrays.copyOfRange(values, 1_000, values.length), values.length - 1_000));
    var arena = Arena.ofAuto();
    var file = arena.allocate(8L * points.size() + 20);
    var content = file.asByteBuffer();
    var out = new IndexFileSectionWriter(content::put, bytes -> arena.allocate(bytes, Long.BYTES));
    GeoCells.write(parts, out);
    out.finish(1);
    var cells = new GeoCells(new IndexFileSectionReader(file, 1).nextLongs());
    cells.validate(points.size());
    return cells;
  }
}
