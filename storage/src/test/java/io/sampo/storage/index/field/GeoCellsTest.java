package io.sampo.storage.index.field;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.column.Ints;
import io.sampo.storage.index.column.Longs;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.GeoBoundingBox;
import io.sampo.storage.model.Condition.GeoRadius;
import io.sampo.storage.model.GeoPoint;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.payload.GeoBounds;
import io.sampo.storage.payload.GeoPredicates;
import java.lang.foreign.Arena;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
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
      assertCovers(GeoPredicates.radius(circle), GeoBounds.of(circle));
    }
  }

  @Test
  void coversEveryLocationOfABox() {
    for (int i = 0; i < 400; i++) {
      var box = new GeoBoundingBox(point(), point());
      assertCovers(GeoPredicates.box(box), GeoBounds.of(box));
    }
  }

  @Test
  void readsFewLocationsOutsideASmallShape() {
    var grid =
        IntStream.range(0, 40_000)
            .mapToObj(i -> new GeoPoint(10 + i % 200 * 0.05, 50 + (i - i % 200) * 0.00025))
            .toList();
    var circle = new GeoRadius(new GeoPoint(15, 55), 50_000);
    var inside = GeoPredicates.radius(circle);
    long matches = grid.stream().filter(point -> inside.test(point.lon(), point.lat())).count();

    assertThat(covered(write(grid), GeoBounds.of(circle)))
        .hasSizeBetween((int) matches, 2 * (int) matches);
  }

  @Test
  void lookupFindsTheSameRowsAsAScan() {
    var all = Stream.generate(this::point).limit(40_000).toList();
    var coordinates =
        all.stream()
            .flatMapToDouble(point -> DoubleStream.of(point.lon(), point.lat()))
            .mapToLong(Double::doubleToRawLongBits)
            .toArray();
    var rows = Ints.of(IntStream.range(0, all.size()).toArray(), all.size());
    var values = Longs.of(coordinates, coordinates.length);
    var indexed = RowBitmap.of(RoaringBitmap.bitmapOfRange(0, all.size()));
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

  private void assertCovers(GeoPredicates.GeoPredicate shape, GeoBounds bounds) {
    var covered = covered(cells, bounds);
    var distinct = Set.copyOf(covered);
    var missed =
        IntStream.range(0, points.size())
            .filter(i -> shape.test(points.get(i).lon(), points.get(i).lat()))
            .filter(i -> !distinct.contains(i) || bounds.excludesLatitude(points.get(i).lat()) == 1)
            .mapToObj(points::get);
    assertThat(missed).as("%s", bounds).isEmpty();
    assertThat(distinct).hasSameSizeAs(covered);
  }

  private static List<Integer> covered(GeoCells cells, GeoBounds bounds) {
    return cells.cover(bounds).stream()
        .flatMap(range -> IntStream.range(range.from(), range.to()).mapToObj(cells::location))
        .toList();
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
