package io.sampo.storage.salvage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.DiskFile;
import io.sampo.storage.io.FileDamage;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.SectorChecksums;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.operation.OperationCodec;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.InstallMarker;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.SegmentFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages each file of a shard that has every kind, and compares the salvage with the original. */
class RemainsTest {
  private static final Disk DISK = LocalDisk.INSTANCE;
  private static final int SEALED_POINTS = 400;
  private static final CollectionConfig CONFIG =
      EngineHarness.config(
          new VectorsConfig(
              false,
              new TreeMap<>(
                  Map.of(
                      "dense",
                      VectorParams.of(6, Distance.COSINE),
                      "multi",
                      new VectorParams(3, Distance.DOT, null, null, null, null, null, true)))),
          Map.of("sparse", new SparseVectorParams(null, null)),
          OptimizersConfig.DEFAULTS);

  @TempDir static Path originals = Path.of(".");
  private static Map<PointId, String> expected = Map.of();

  @TempDir Path folder = Path.of(".");
  private int copies;

  /** Leaves a copy from before the deletions and updates in {@code stale}. */
  @BeforeAll
  static void writeShard() {
    try (var rig = new EngineHarness(originals.resolve("shard"), CONFIG, DISK, 60_000)) {
      upsert(rig, ids(0, SEALED_POINTS, 1), 1);
      upsert(rig, ids(SEALED_POINTS, 550, 1).reversed(), 1);
      rig.flush();
      copy(rig.folder(), originals.resolve("stale"));
      upsert(rig, ids(1, 550, 10), 2);
      rig.apply(
          new UpdateOperation.SetPayload(ids(0, 550, 3), Payloads.encode(Map.of("a", 1)), null));
      rig.apply(
          new UpdateOperation.SetPayload(ids(0, 550, 9), Payloads.encode(Map.of("a", 2)), null));
      rig.apply(new UpdateOperation.DeletePoints(ids(0, 550, 7)));
      rig.flush();
      expected =
          rig.all().stream()
              .collect(
                  Collectors.toMap(
                      PointRecord::id,
                      point ->
                          text(
                              point.id(),
                              Objects.requireNonNull(point.vectors()),
                              Objects.requireNonNull(point.payload()))));
    }
  }

  private static List<PointId> ids(int from, int to, int step) {
    return IntStream.iterate(from, id -> id < to, id -> id + step)
        .mapToObj(id -> id % 50 == 49 ? new PointId.Uuid(id, id) : PointId.num(id))
        .toList();
  }

  private static void upsert(EngineHarness rig, List<PointId> ids, int round) {
    var points = new ArrayList<Point>();
    for (var id : ids) {
      float value = 1 + points.size();
      Map<String, VectorValue> vectors =
          Map.of(
              "dense", new VectorValue.Dense(new float[] {value, round, 1, 2, 3, 4}),
              "multi", new VectorValue.Multi(new float[] {value, round, 5, 6, 7, 8}, 3),
              "sparse", new VectorValue.Sparse(new int[] {1, 9}, new float[] {value, round}));
      points.add(new Point(id, vectors, Payloads.encode(Map.of("text", "point " + id + round))));
    }
    assertThat(rig.apply(new UpdateOperation.Upsert(points))).isEmpty();
  }

  private static String text(PointId id, Map<String, VectorValue> vectors, Payload payload) {
    var upsert =
        new UpdateOperation.Upsert(List.of(new Point(id, new TreeMap<>(vectors), payload)));
    return HexFormat.of().formatHex(OperationCodec.toBytes(upsert, Stamp.BEGINNING, 0));
  }

  /** Returns the manifest and the files with points, by their lengths. */
  private static Map<String, Long> lengths(Path shard) {
    var lengths = new TreeMap<String, Long>();
    lengths.put(Manifest.NAME, ImmutableFileOperations.size(shard.resolve(Manifest.NAME)));
    for (var segment : Inventory.readManifest(DISK, shard).orElseThrow().allSegments()) {
      segment
          .files()
          .extents()
          .forEach((name, extent) ->
              lengths.put("segment-" + segment.number() + "/" + name, extent.lengthBytes()));
    }
    return lengths;
  }

  static Stream<Arguments> files() {
    return lengths(originals.resolve("shard")).entrySet().stream()
        .filter(file -> file.getValue() > 0)
        .map(file -> Arguments.of(file.getKey(), file.getValue()));
  }

  private static void copy(Path from, Path to) {
    lengths(from)
        .forEach((name, length) -> {
          try {
            Files.createDirectories(to.resolve(name).resolveSibling(""));
            ImmutableFileOperations.copy(from.resolve(name), length, to.resolve(name));
            if (Files.exists(SectorChecksums.fileOf(from.resolve(name)))) {
              Files.copy(
                  SectorChecksums.fileOf(from.resolve(name)),
                  SectorChecksums.fileOf(to.resolve(name)));
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private Path replica() {
    var copy = folder.resolve("copy-" + copies++);
    copy(originals.resolve("shard"), copy);
    return copy;
  }

  private Path damaged(String file, FileDamage damage, long offsetBytes) {
    var copy = replica();
    damage.apply(copy.resolve(file), offsetBytes);
    return copy;
  }

  private static Path withoutTombstones(Path shard) {
    Inventory.readManifest(DISK, shard)
        .orElseThrow()
        .tombstones()
        .forEach(segment -> DISK.delete(SegmentFiles.folder(shard, segment.number())));
    return shard;
  }

  private static Losses salvage(Path... shards) {
    return salvage(DISK, shards);
  }

  /** Checks that each saved point is right, and that each missing one is accounted for. */
  private static Losses salvage(Disk disk, Path... shards) {
    var opened = new ArrayList<Remains>();
    var sources = new ArrayList<RemnantMerger.Source>();
    for (var shard : shards) {
      var remains = Remains.open(disk, shard, CONFIG);
      opened.add(remains);
      sources.add(
          new RemnantMerger.Source(
              remains::remnants, remains.holes(), !shard.endsWith("stale"), _ -> false));
    }
    var missing = new HashMap<>(expected);
    var losses =
        new RemnantMerger(sources, _ -> false)
            .merge(point -> {
              if (point.stamps().alive()) {
                assertThat(text(point.id(), point.vectors(), point.payload()))
                    .isEqualTo(missing.remove(point.id()));
              }
            });
    opened.forEach(Remains::close);
    losses.lost().first().forEach(missing::remove);
    losses.uncertain().first().forEach(missing::remove);
    assertThat(missing).hasSizeLessThanOrEqualTo((int) losses.unnamed().orElse(0));
    return losses;
  }

  @ParameterizedTest
  @MethodSource("files")
  void aFlippedBitLosesNothing(String file, long length) {
    for (long offset : new long[] {0, Math.min(12, length - 1), length / 2, length - 1}) {
      assertThat(salvage(damaged(file, FileDamage.FLIPPED_BIT, offset)))
          .matches(RemainsTest::isLossless);
    }
  }

  @ParameterizedTest
  @MethodSource("files")
  void worseDamageIsReportedAndGivesNoWrongPoint(String file, long length) {
    var zeroed = damaged(file, FileDamage.ZEROED_SECTOR, length / 2);
    assertThat(Remains.findDamage(DISK, zeroed))
        .map(StorageFailure.Corrupt::file)
        .contains(zeroed.resolve(file));
    var losses = salvage(zeroed);
    assertThat(losses.lost().count() + losses.unnamed().orElse(0)).isLessThanOrEqualTo(65);
    salvage(damaged(file, FileDamage.GARBLED_SECTOR, 0));
    salvage(damaged(file, FileDamage.SHORTENED, length / 2));
    DISK.delete(zeroed.resolve(file));
    salvage(zeroed);
  }

  @ParameterizedTest
  @MethodSource("files")
  void replicasThatAreDamagedInDifferentPointsCompleteEachOther(String file, long length) {
    var first = damaged(file, FileDamage.ZEROED_SECTOR, 0);
    var second =
        length > 3 * SectorChecksums.SECTOR
            ? damaged(file, FileDamage.ZEROED_SECTOR, 2 * SectorChecksums.SECTOR)
            : damaged("segment-0/vectors-0", FileDamage.ZEROED_SECTOR, 4096);
    for (var losses : List.of(salvage(first, second), salvage(second, first))) {
      assertThat(losses.saved()).isEqualTo(expected.size());
      assertThat(losses.lost().count() + losses.uncertain().count()).isZero();
      assertThat(losses)
          .matches(file.equals(Manifest.NAME) ? Losses::sourcesAgree : RemainsTest::isLossless);
    }
  }

  @Test
  void lostDeletionsWithoutTombstonesLeaveTheirSegmentUncertain() {
    var shard = replica();
    DISK.delete(shard.resolve("segment-0/deleted"));
    assertThat(salvage(shard)).matches(RemainsTest::isLossless);
    assertThat(salvage(withoutTombstones(shard)).uncertain().first())
        .contains(PointId.num(7), PointId.num(8));
  }

  @Test
  void deletionLogsWithDifferentHolesNeedNoTombstones() {
    var first = withoutTombstones(damaged("segment-0/deleted", FileDamage.ZEROED_SECTOR, 512));
    var second = withoutTombstones(damaged("segment-0/deleted", FileDamage.ZEROED_SECTOR, 1024));
    assertThat(salvage(first, second)).matches(RemainsTest::isLossless);
    assertThat(salvage(first, first).uncertain().count()).isPositive();
  }

  @Test
  void aStaleReplicaGivesOnlyTheVersionsThatAreStillTheLast() {
    var stale = originals.resolve("stale");
    var vectors = withoutTombstones(damaged("segment-0/vectors-0", FileDamage.ZEROED_SECTOR, 0));
    assertThat(salvage(vectors, stale).lost().first()).isEqualTo(ids(3, 21, 3));
    var rows = withoutTombstones(damaged("segment-0/rows", FileDamage.ZEROED_SECTOR, 0));
    assertThat(salvage(rows, stale).uncertain().first()).contains(PointId.num(2), PointId.num(7));
  }

  @ParameterizedTest
  @ValueSource(strings = {"segment-0", "segment-1"})
  void replicasWithoutManifestsDoNotProveEachOtherComplete(String segment) {
    var shard = replica();
    DISK.delete(shard.resolve(Manifest.NAME));
    DISK.delete(shard.resolve(segment));

    try (var first = Remains.open(DISK, shard, CONFIG);
        var second = Remains.open(DISK, shard, CONFIG)) {
      var sources = List.of(RemnantMerger.Source.of(first), RemnantMerger.Source.of(second));
      assertThat(new RemnantMerger(sources, _ -> false).merge(_ -> {}).unnamed()).isEmpty();
    }
  }

  @Test
  void theSegmentsOfAnInterruptedSalvageAreIgnored() {
    var shard = replica();
    DISK.delete(shard.resolve(Manifest.NAME));
    InstallMarker.create(DISK, shard, 90);
    DISK.createFolder(shard.resolve("segment-90"));
    DISK.create(shard.resolve("segment-90/vectors-1")).close();

    assertThat(salvage(shard).saved()).isEqualTo(expected.size());
  }

  @Test
  void sourcesDoNotAgreeIfOneIsStale() {
    var stale = folder.resolve("stale");
    copy(originals.resolve("shard"), stale);
    var shard = damaged(Manifest.NAME, FileDamage.ZEROED_SECTOR, 0);

    assertThat(salvage(shard, stale).sourcesAgree()).isFalse();
    assertThat(salvage(shard, shard, stale).sourcesAgree()).isFalse();
  }

  @Test
  void withoutSectorChecksumsTheDamagedBlockIsUncertain() {
    var shard = damaged("segment-0/vectors-0", FileDamage.GARBLED_SECTOR, 0);
    DISK.delete(SectorChecksums.fileOf(shard.resolve("segment-0/vectors-0")));
    assertThat(salvage(shard).uncertain().first()).contains(PointId.num(2), PointId.num(398));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anErrorThatIsNoDamageFailsTheSalvageAndTheCheck(boolean failsToOpen) {
    var shard = replica();
    var vectors = shard.resolve("segment-0/vectors-0");
    var error = StorageException.of(vectors, new IOException("Cannot allocate memory"));
    BiFunction<List<Object>, Object, Object> failRead =
        (arguments, result) -> {
          if (arguments.contains(0L)) {
            throw error;
          }
          return result;
        };
    var failing =
        intercepting(
            Disk.class,
            DISK,
            (arguments, result) -> {
              if (!arguments.contains(vectors)) {
                return result;
              }
              if (!(result instanceof DiskFile file)) {
                return failRead.apply(arguments, result);
              }
              if (failsToOpen) {
                file.close();
                throw error;
              }
              return intercepting(DiskFile.class, file, failRead);
            });

    assertThatThrownBy(() -> salvage(failing, shard)).isSameAs(error);
    assertThatThrownBy(() -> Remains.findDamage(failing, shard)).isSameAs(error);
  }

  @Test
  void aReadErrorLosesOnlyThePointsOfItsSector() {
    var failing =
        intercepting(
            Disk.class,
            DISK,
            (_, result) ->
                result instanceof DiskFile file && file.path().endsWith("segment-0/vectors-0")
                    ? intercepting(
                        DiskFile.class,
                        file,
                        (arguments, read) -> {
                          if (arguments.contains(0L)) {
                            throw new StorageException(new StorageFailure.Lost(file.path(), "EIO"));
                          }
                          return read;
                        })
                    : result);
    assertThat(salvage(failing, replica()).lost().first())
        .isEqualTo(
            ids(0, 22, 1).stream()
                .filter(expected::containsKey)
                .filter(id -> !ids(1, 22, 10).contains(id))
                .toList());
  }

  private static <T> T intercepting(
      Class<T> type, T real, BiFunction<List<Object>, Object, Object> after) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) ->
                after.apply(
                    arguments == null ? List.of() : List.of(arguments),
                    method.invoke(real, arguments))));
  }

  private static boolean isLossless(Losses losses) {
    return losses.lost().count() == 0
        && losses.uncertain().count() == 0
        && losses.unnamed().equals(OptionalLong.of(0));
  }
}
