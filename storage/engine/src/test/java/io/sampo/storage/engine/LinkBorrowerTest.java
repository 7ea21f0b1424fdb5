package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.GraphSearchFilter;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.CollectionInfo.Status;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.shard.LinkLender;
import io.sampo.storage.shard.OptimizerReport.Optimization;
import io.sampo.storage.shard.OptimizerReport.Outcome;
import io.sampo.storage.shard.OptimizerReport.Stage;
import io.sampo.storage.shard.OptimizerReport.Work;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests two engines, of which one borrows the links of the other's graph. */
class LinkBorrowerTest {
  private static final int POINTS = 4_400;
  private static final int DIMENSION = 16;
  private static final int EF = 16;
  private static final int KEY_BYTES = 21;
  private static final int SLOTS = 32;
  private static final Duration POLL = Duration.ofMillis(250);
  private static final CollectionConfig CONFIG = config(16, false);

  @TempDir static Path sharedFolder;

  /** A replica that has indexed all points. Tests only read it. */
  private static EngineHarness indexed;

  @TempDir Path folder;
  private final List<EngineHarness> replicas = new ArrayList<>();

  @BeforeAll
  static void index() {
    indexed = new EngineHarness(sharedFolder, CONFIG);
    insert(indexed, 0, POINTS, 0);
    indexed.runBackground();
  }

  @AfterAll
  static void closeIndexed() {
    indexed.close();
  }

  @AfterEach
  void closeReplicas() {
    replicas.forEach(EngineHarness::close);
  }

  /** The borrower has the points {@code [from, to)}, so it repairs some links and adds others. */
  @ParameterizedTest
  @ValueSource(ints = {0, 80})
  void aBorrowedGraphFindsAsMuchAsOneThatIsBuiltHere(int from) {
    int to = POINTS + 10 * from;
    var borrower = borrowingFrom(lender(indexed));
    var builder = replica(CONFIG);
    for (var replica : List.of(borrower, builder)) {
      insert(replica, from, to, 0);
      replica.runBackground();
      assertIndexed(replica, to - from);
    }

    assertThat(borrowed(borrower)).isEqualTo(POINTS - from);
    assertThat(borrowed(builder)).isZero();
    assertThat(borrower.engine().info().indexCheck().expected()).isPositive();
    assertThat(borrower.engine().info().indexCheck().rebuilt()).isZero();
    assertThat(recall(borrower)).isGreaterThan(0.9).isGreaterThan(recall(builder) - 0.005);
  }

  @Test
  void aReplicaWaitsWithoutAThreadUntilTheFirstHasBuilt() {
    var first = replica(CONFIG);
    insert(first, 0, POINTS, 0);
    var second = waitingFor(lender(first));

    poll(second, Duration.ofSeconds(10));
    assertThat(merges(second)).isEmpty();
    assertThat(second.engine().info().status()).isEqualTo(Status.YELLOW);
    assertThat(second.apply(new UpdateOperation.DeletePoints(List.of(id(0))))).isEmpty();
    first.runBackground();
    poll(second, POLL);

    assertIndexed(second, POINTS - 1);
    assertThat(borrowed(second)).isEqualTo(POINTS - 1);
  }

  @Test
  void aReplicaWaitsForOneThatGetsThePointsALittleLater() {
    var first = replica(CONFIG);
    var second = waitingFor(lender(first));
    poll(second, Duration.ofSeconds(1));

    insert(first, 0, POINTS, 0);
    first.runBackground();
    poll(second, POLL);

    assertThat(borrowed(second)).isEqualTo(POINTS);
  }

  @Test
  void pointsThatArriveDuringTheFirstBuildAreLeftToTheNextMerge() {
    var first = replica(CONFIG);
    insert(first, 0, POINTS, 0);
    var second = new EngineHarness(folder.resolve("second"), CONFIG, LocalDisk.INSTANCE, 1 << 18);
    replicas.add(second);
    second.borrowFrom(lender(first), true);
    insert(second, 0, POINTS, 0);
    first.duringRewrites(() -> {
      poll(second, POLL);
      if (second.engine().info().points() == POINTS) {
        insert(second, POINTS, POINTS + 500, 0);
      }
    });

    first.runBackground();
    poll(second, POLL);

    assertThat(merges(second).getLast().stages())
        .filteredOn(stage -> stage.work() == Work.BORROW)
        .extracting(Stage::done, Stage::total)
        .containsExactly(tuple((long) POINTS, (long) POINTS));
  }

  @Test
  void twoReplicasThatEachExpectTheOtherToBuildDoNotBothWait() {
    var one = replica(CONFIG);
    var other = waitingFor(lender(one));
    one.borrowFrom(lender(other), true);
    insert(one, 0, POINTS, 0);

    other.runBackground();
    poll(one, POLL);

    assertIndexed(other, POINTS);
    assertIndexed(one, POINTS);
  }

  @Test
  void aLenderThatNeverFinishesIsAwaitedForALimitedTime() {
    var first = replica(CONFIG);
    insert(first, 0, POINTS, 0);
    var second = waitingFor(lender(first));

    poll(second, BorrowingRules.maxWait(POINTS).minusSeconds(1));
    assertThat(merges(second)).isEmpty();
    poll(second, Duration.ofSeconds(2));

    assertBuiltHere(second, POINTS);
  }

  @Test
  void aLenderThatDiesDuringTheWaitEndsIt() {
    var first = replica(CONFIG);
    insert(first, 0, POINTS, 0);
    var second = waitingFor(lender(first));
    poll(second, POLL);

    second.borrowFrom(new Unreachable(), true);
    poll(second, POLL);

    assertBuiltHere(second, POINTS);
  }

  @Test
  void aLenderWithOtherSettingsIsNeitherAwaitedNorUsed() {
    var borrower = replica(config(8, false));
    borrower.borrowFrom(lender(indexed), true);
    insert(borrower, 0, POINTS, 0);

    poll(borrower, Duration.ofSeconds(3), config(8, false));

    assertBuiltHere(borrower, POINTS);
  }

  @Test
  void aBuildThatWritesWaitForStartsAtOnce() {
    var first = replica(CONFIG);
    insert(first, 0, POINTS, 0);
    var second = replica(config(16, true));
    second.borrowFrom(lender(first), true);
    insert(second, 0, POINTS, 0);

    second.runBackground();

    assertBuiltHere(second, POINTS);
  }

  @Test
  void aSmallBuildAsksNobody() {
    var lender = new Unreachable();
    var borrower = replica(CONFIG);
    borrower.borrowFrom(lender, true);
    insert(borrower, 0, 1_000, 0);

    borrower.runBackground();

    assertBuiltHere(borrower, 1_000);
    assertThat(lender.calls).isZero();
  }

  @Test
  void otherVectorsUnderTheSameIdsAreLinkedHere() {
    var borrower = borrowingFrom(lender(indexed));
    insert(borrower, 0, POINTS, 1);

    borrower.runBackground();

    assertBuiltHere(borrower, POINTS);
  }

  @Test
  void aGraphWithTooFewOfThePointsIsNotFetched() {
    var borrower =
        borrowingFrom(
            changingPages(_ -> {
              throw new AssertionError("a page was read");
            }));
    insert(borrower, POINTS / 2, POINTS / 2 + POINTS, 0);

    borrower.runBackground();

    assertBuiltHere(borrower, POINTS);
  }

  @Test
  void aGraphThatWouldNeedManyRepairsIsNotUsed() {
    var borrower = borrowingFrom(lender(indexed));
    insert(borrower, 200, POINTS, 0);

    borrower.runBackground();

    assertBuiltHere(borrower, POINTS - 200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"gone", "cut", "flipped", "beyond", "negative", "failed", "slow"})
  void aBadPageLeadsToALocalBuild(String fault) {
    var borrower = replica(CONFIG);
    UnaryOperator<byte[]> change =
        page ->
            switch (fault) {
              case "gone" -> new byte[0];
              case "cut" -> Arrays.copyOf(page, page.length - 1);
              case "flipped" -> {
                page[KEY_BYTES] ^= 1;
                yield page;
              }
              case "beyond" -> relink(page, _ -> POINTS);
              case "negative" -> relink(page, _ -> -2);
              case "slow" -> {
                borrower.pass(BorrowingRules.maxFetch(POINTS).plusSeconds(1));
                yield page;
              }
              default -> throw new IllegalStateException("the peer is down");
            };
    borrower.borrowFrom(changingPages(change), false);
    insert(borrower, 0, POINTS, 0);

    borrower.runBackground();

    assertBuiltHere(borrower, POINTS);
  }

  @Test
  void uselessLinksFailTheCheckAndAreReplaced() {
    var random = new Random(3);
    var borrower =
        borrowingFrom(
            changingPages(
                page -> relink(page, row -> (row + 1 + random.nextInt(POINTS - 1)) % POINTS)));
    insert(borrower, 0, POINTS, 0);

    borrower.runBackground();

    assertThat(borrowed(borrower)).isEqualTo(POINTS);
    assertThat(borrower.engine().info().indexCheck().rebuilt()).isEqualTo(1);
    assertThat(recall(borrower)).isGreaterThan(0.9);
  }

  @Test
  void aDamagedGraphIsNotLent() throws IOException {
    var first = replica(CONFIG);
    insert(first, 0, POINTS, 0);
    first.runBackground();
    var graph = graph(first).file();
    try (var file = new RandomAccessFile(graph.path().toFile(), "rw")) {
      long amongLinks = graph.lengthBytes() / 2 / Integer.BYTES * Integer.BYTES;
      file.seek(amongLinks);
      int old = file.read();
      file.seek(amongLinks);
      file.write(old ^ 1);
    }
    var second = borrowingFrom(lender(first));
    insert(second, 0, POINTS, 0);

    second.runBackground();

    assertBuiltHere(second, POINTS);
  }

  /** A checksum of an unreadable mapping would crash the JVM. */
  @Test
  void aLenderSurvivesUnreadableVectors() throws IOException {
    var first = replica(CONFIG);
    insert(first, 0, POINTS, 0);
    first.runBackground();
    var vectors = graph(first).file().path().resolveSibling("vectors-0");
    try (var file = new RandomAccessFile(vectors.toFile(), "rw")) {
      file.setLength(0);
    }
    var second = borrowingFrom(lender(first));
    insert(second, 0, POINTS, 0);

    second.runBackground();

    assertBuiltHere(second, POINTS);
  }

  @Test
  void aPageIsEncodedAsReleased() {
    int segment = indexedSegment(indexed).segment().number();

    var page = lender(indexed).read(new LinkLender.Page("", segment, POINTS - 1)).join();

    assertThat(page).hasSize(KEY_BYTES + SLOTS * Integer.BYTES + Integer.BYTES);
    assertThat(HexFormat.of().formatHex(page, 0, KEY_BYTES))
        .isEqualTo("07000000000000002f11000000000000017cb4aac9");
    var bytes = ByteBuffer.wrap(page).order(ByteOrder.LITTLE_ENDIAN);
    assertThat(bytes.getInt(page.length - Integer.BYTES)).isEqualTo(checksum(page));
  }

  private static CollectionConfig config(long m, boolean hidesUnindexed) {
    var optimizers =
        new OptimizersConfig(null, null, null, null, null, 10L, null, null, hidesUnindexed);
    var vectors = VectorsConfig.unnamed(VectorParams.of(DIMENSION, Distance.EUCLID));
    var plain = EngineHarness.config(vectors, optimizers);
    var hnsw = new HnswConfig(m, (long) EF, null, null, null, null, null, null, null, null);
    return new CollectionConfig(
        plain.params(),
        hnsw.over(HnswConfig.DEFAULTS),
        plain.optimizers(),
        plain.wal(),
        null,
        null,
        null,
        null);
  }

  private EngineHarness replica(CollectionConfig config) {
    var replica = new EngineHarness(folder.resolve("replica" + replicas.size()), config);
    replicas.add(replica);
    return replica;
  }

  private EngineHarness borrowingFrom(LinkLender lender) {
    var replica = replica(CONFIG);
    replica.borrowFrom(lender, false);
    return replica;
  }

  /** Returns a replica with all points, whose lender builds first. */
  private EngineHarness waitingFor(LinkLender lender) {
    var replica = replica(CONFIG);
    replica.borrowFrom(lender, true);
    insert(replica, 0, POINTS, 0);
    return replica;
  }

  private static LinkLender lender(EngineHarness replica) {
    return replica.engine().lender().orElseThrow();
  }

  private static LinkLender changingPages(UnaryOperator<byte[]> change) {
    return new LinkLender() {
      @Override
      public CompletableFuture<Offer> ask(Inquiry inquiry) {
        return lender(indexed).ask(inquiry);
      }

      @Override
      public CompletableFuture<byte[]> read(Page page) {
        return lender(indexed).read(page).thenApply(change);
      }
    };
  }

  /** A peer that is down, or of a release that does not lend. */
  private static final class Unreachable implements LinkLender {
    int calls;

    @Override
    public CompletableFuture<Offer> ask(Inquiry inquiry) {
      calls++;
      throw new IllegalStateException("not sent");
    }

    @Override
    public CompletableFuture<byte[]> read(Page page) {
      throw new AssertionError("nothing was offered");
    }
  }

  /** Replaces all links of a page, and corrects its checksum. Row numbers equal the ids' order. */
  private static byte[] relink(byte[] page, IntUnaryOperator targetOfRow) {
    var bytes = ByteBuffer.wrap(page).order(ByteOrder.LITTLE_ENDIAN);
    int end = page.length - Integer.BYTES;
    for (int at = 0; at < end; at += KEY_BYTES + SLOTS * Integer.BYTES) {
      int row = (int) bytes.getLong(at + Long.BYTES);
      for (int slot = 0; slot < SLOTS; slot++) {
        bytes.putInt(at + KEY_BYTES + slot * Integer.BYTES, targetOfRow.applyAsInt(row));
      }
    }
    bytes.putInt(end, checksum(page));
    return page;
  }

  private static int checksum(byte[] page) {
    var crc = new CRC32C();
    crc.update(page, 0, page.length - Integer.BYTES);
    return (int) crc.getValue();
  }

  /** The later points have UUIDs, which sort after the numbers. */
  private static PointId id(int number) {
    return number < POINTS / 2 ? PointId.num(number) : new PointId.Uuid(7, number);
  }

  private static float[] vector(int number, int version) {
    var random = new SplittableRandom(31L * number + version);
    var vector = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      vector[i] = (float) random.nextDouble();
    }
    return vector;
  }

  private static void insert(EngineHarness replica, int from, int to, int version) {
    var points =
        IntStream.range(from, to)
            .mapToObj(number ->
                new Point(
                    id(number),
                    Map.of("", new VectorValue.Dense(vector(number, version))),
                    Payload.EMPTY))
            .toList();
    replica.apply(new UpdateOperation.Upsert(points));
  }

  private static void poll(EngineHarness replica, Duration time) {
    poll(replica, time, CONFIG);
  }

  /** Lets time pass, and wakes the optimizer as its timer would: to ask, and to see the answer. */
  private static void poll(EngineHarness replica, Duration time, CollectionConfig config) {
    for (long step = 0; step < time.dividedBy(POLL); step++) {
      replica.pass(POLL);
      replica.engine().configure(config);
      replica.engine().configure(config);
      replica.runBackground();
    }
  }

  /** Returns the merges that have ended, newest first. */
  private static List<Optimization> merges(EngineHarness replica) {
    return replica.engine().stats().optimizer().completed();
  }

  private static long borrowed(EngineHarness replica) {
    return merges(replica).stream()
        .flatMap(merge -> merge.stages().stream())
        .filter(stage -> stage.work() == Work.BORROW)
        .mapToLong(Stage::done)
        .sum();
  }

  private static void assertIndexed(EngineHarness replica, int points) {
    assertThat(replica.engine().info().status()).isEqualTo(Status.GREEN);
    assertThat(replica.engine().info().indexedVectors()).isEqualTo(points);
    assertThat(merges(replica)).allMatch(merge -> merge.outcome() instanceof Outcome.Done);
  }

  private static void assertBuiltHere(EngineHarness replica, int points) {
    assertIndexed(replica, points);
    assertThat(borrowed(replica)).isZero();
    assertThat(replica.engine().info().indexCheck().rebuilt()).isZero();
  }

  private static SegmentView indexedSegment(EngineHarness replica) {
    return replica.engine().view().segments().stream()
        .filter(view -> view.segment().vectors(0).graph() != null)
        .findFirst()
        .orElseThrow();
  }

  private static GraphIndex graph(EngineHarness replica) {
    return Objects.requireNonNull(indexedSegment(replica).segment().vectors(0).graph());
  }

  /** Searches the graph itself, because the planner would scan so few points. */
  private static double recall(EngineHarness replica) {
    int queries = 500;
    var segment = indexedSegment(replica);
    long found = 0;
    for (int number = 0; number < queries; number++) {
      var query = vector(number, 2);
      var hits = new ArrayList<PointId>();
      graph(replica)
          .search(query, 2 * EF, GraphSearchFilter.ALL, 10, (row, _) -> hits.add(segment.id(row)));
      var exact = replica.comparing(query, 10).join();
      found += exact.stream().map(ScoredPoint::id).filter(hits::contains).count();
    }
    return found / (10.0 * queries);
  }
}
