package io.sampo.cluster.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.backup.store.FolderSnapshotStore;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.data.feed.FeedCursor;
import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.FeedResult;
import io.sampo.cluster.data.feed.LogResult;
import io.sampo.cluster.data.feed.MigrationCheck;
import io.sampo.cluster.data.feed.OperationFeed;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.runtime.ClockHistory;
import io.sampo.runtime.ClusterClock;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.Origin;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.VectorVersions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a restore finds in a chain after fixed schedules of its writers. */
class ChainWriterTest {
  private static final UUID COLLECTION = CatalogFixtures.COLLECTION_ID;
  private static final PeerId SELF = new PeerId(1);
  private static final CollectionEntry PLAIN = CatalogFixtures.entry(CatalogFixtures.withShards(1));
  private static final ShardLog LOG = new ShardLog(new ShardId(0), 0, null);
  private static final ShardKey KEY = new ShardKey.Name("k");
  private static final ShardLog KEY_LOG = new ShardLog(new ShardId(1), 0, KEY);
  private static final NewVector VECTOR = new NewVector.Dense(1, Distance.DOT, false, null);
  private static final UpdateOperation WRITE =
      new UpdateOperation.DeletePoints(List.of(PointId.num(1)));

  @TempDir Path folder;
  private long nowMillis = 1000;

  /** How much of {@link #nowMillis} is due to steps of the clock. */
  private long errorMillis;

  private int writers;
  private MemoryBudget memory = MemoryBudget.unlimited();

  /** A peer that archives, with its own view of the operations. */
  private final class Peer implements OperationFeed {
    final List<Chunk.Section> logged = new ArrayList<>();
    final DefinitionLog definitions = new DefinitionLog();
    final ChainWriter writer;

    /** The number of reads for which its replica lacks all new operations. */
    int laggingReads;

    /** Starts the chain, or continues it. */
    Peer(long term, CollectionEntry entry) {
      // A writer sends no commands, writes no points and takes no bases.
      @SuppressWarnings("NullAway")
      var node =
          new ArchiveContext(
              SELF,
              new Catalog(CatalogState.EMPTY, SystemScheduler.INSTANCE),
              null,
              ClusterMembershipView.alone(SELF),
              this,
              null,
              repository(),
              null,
              null,
              Duration.ofSeconds(5),
              new ClusterClock(
                  () -> Instant.ofEpochMilli(nowMillis),
                  () -> nowMillis - errorMillis,
                  ClockHistory.EMPTY),
              SystemScheduler.INSTANCE,
              () -> COLLECTION,
              Runnable::run);
      definitions.add(nowMillis, entry);
      writer =
          repository()
              .find(COLLECTION, COLLECTION)
              .flatMap(chain -> ChainWriter.resume(node, definitions, chain, term))
              .orElseGet(() -> ChainWriter.start(node, definitions, newChain(), term));
    }

    Chunk.Section log(ShardLog log, long millis, UpdateOperation update) {
      return log(log, millis, update, 0);
    }

    Chunk.Section log(ShardLog log, long millis, UpdateOperation update, long vectorVersion) {
      return log(log, millis, update, vectorVersion, millis);
    }

    /** Logs a write whose timestamp is ahead of its leader's clock, as after a faster leader. */
    Chunk.Section logStamped(long stampMillis, long millis) {
      return log(LOG, millis, WRITE, 0, stampMillis);
    }

    private Chunk.Section log(
        ShardLog log, long millis, UpdateOperation update, long vectorVersion, long stampMillis) {
      var stamp = new Stamp(new PeerId(++writers), 1, 1, stampMillis << 16);
      var operation =
          new FeedOperation(
              stamp, update, Origin.CLIENT, Instant.ofEpochMilli(millis), vectorVersion);
      logged.add(new Chunk.Section(log, List.of(operation)));
      return logged.getLast();
    }

    Optional<String> round(long millis, boolean isConfirmed) {
      nowMillis = millis;
      return writer.append(PLAIN, () -> isConfirmed);
    }

    @Override
    public FeedCursor head(UUID collection, @Nullable Set<ShardKey> keys) {
      return new FeedCursor(
          collection,
          1,
          null,
          new TreeMap<>(Map.of(LOG, VersionVector.NONE)),
          new MigrationCheck(0, Map.of()),
          0);
    }

    @Override
    public Optional<FeedCursor> end(FeedCursor cursor) {
      return Optional.of(page(cursor, logged).next());
    }

    @Override
    public FeedResult read(FeedCursor cursor, long maxBytes, Duration wait) {
      return page(cursor, laggingReads-- > 0 ? List.of() : logged);
    }

    private static FeedResult.Page page(FeedCursor cursor, List<Chunk.Section> sections) {
      var logs = new ArrayList<LogResult.Operations>();
      var next = cursor;
      for (var section : sections) {
        var known = next.positions().getOrDefault(section.log(), VersionVector.NONE);
        var stamp = section.operations().getFirst().stamp();
        if (!known.has(stamp)) {
          logs.add(
              new LogResult.Operations(section.log(), section.operations(), known.with(stamp)));
          next = next.with(Map.of(section.log(), known.with(stamp)));
        }
      }
      return new FeedResult.Page(List.of(), logs, next, 0, List.of());
    }

    @Override
    public boolean syncCatalog(UUID collection) {
      throw new UnsupportedOperationException();
    }
  }

  private Chain newChain() {
    return ChainFixtures.withoutSession(
        COLLECTION, COLLECTION, "c", SELF, 86_400, nowMillis, List.of());
  }

  private ArchiveRepository repository() {
    return new ArchiveRepository(FolderSnapshotStore.open(folder), memory, () -> Long.MAX_VALUE);
  }

  private ReplayPlan plan(long baseChunk, CollectionEntry base, long atMillis) {
    var chain = repository().find(COLLECTION, COLLECTION).orElseThrow();
    long last =
        ReplayPlan.lastChunk(
            repository(), chain, new Chain.Base("b", 0, 0, 0, baseChunk, 0), atMillis);
    var source =
        new RestoreEntry.Source.Archive(
            COLLECTION, "c", COLLECTION, atMillis, "r", "b", 0, 0, baseChunk, last);
    return ReplayPlan.read(
        repository(), chain, source, new DefinitionLog.Version(0, base).content());
  }

  private Content definitionAt(long millis) {
    return plan(0, PLAIN, millis).content();
  }

  private Set<String> vectorsAt(long millis) {
    return NewVector.of(definitionAt(millis).config().params()).keySet();
  }

  private List<Stamp> replayed(ReplayPlan plan) {
    return repository().chunks().read(plan.chunks(), Reservation.UNLIMITED).stream()
        .flatMap(Chunk::operations)
        .map(FeedOperation::stamp)
        .toList();
  }

  private static Stamp stampOf(Chunk.Section section) {
    return section.operations().getFirst().stamp();
  }

  private static CollectionEntry withKey() {
    return new CollectionEntry(
        "c",
        COLLECTION,
        PLAIN.config(),
        Map.of(),
        Map.of(1, Map.of(1L, ReplicaState.ACTIVE)),
        List.of(),
        List.of(new ShardKeyEntry(KEY, List.of(1))),
        1);
  }

  private static CollectionEntry withVector(String name) {
    return CatalogFixtures.entry(
        CatalogFixtures.after(
            CatalogFixtures.withShards(1), new CatalogCommand.CreateVector("c", name, VECTOR)));
  }

  @Test
  void aRoundWithoutAMajorityStoresOperationsButMakesNoMomentRestorable() {
    var peer = new Peer(1, PLAIN);
    var write = peer.log(LOG, 1500, WRITE);
    peer.round(2000, false);
    peer.writer.seal();

    assertThatThrownBy(() -> plan(0, PLAIN, 1800)).hasMessageContaining("lacks its chunk");
    assertThat(peer.writer.checkpoint()).isEmpty();

    peer.round(3000, true);
    peer.writer.seal();
    assertThat(replayed(plan(0, PLAIN, 1800))).containsExactly(stampOf(write));
  }

  private List<Stamp> writesAt(long millis) {
    return repository()
        .chunks()
        .read(plan(0, PLAIN, millis).chunks(), Reservation.UNLIMITED)
        .stream()
        .flatMap(Chunk::operations)
        .filter(operation -> operation.time().toEpochMilli() <= millis)
        .map(FeedOperation::stamp)
        .toList();
  }

  @Test
  void aWriteWithASlowClockJoinsNoMomentThatWasComplete() {
    var peer = new Peer(1, PLAIN);
    peer.round(5000, true);
    var first = peer.log(LOG, 5500, WRITE);
    var slow = peer.log(LOG, 1500, WRITE);
    var next = peer.log(LOG, 5200, WRITE);
    peer.round(6000, true);

    assertThat(writesAt(5499)).isEmpty();
    assertThat(writesAt(5500)).containsExactly(stampOf(first), stampOf(slow), stampOf(next));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMomentHasNoWriteWithoutThoseThatItFollows(boolean isStoredBetween) {
    var peer = new Peer(1, PLAIN);
    var fast = peer.logStamped(5000, 5000);
    var concurrent = peer.logStamped(3000, 3000);
    if (isStoredBetween) {
      peer.round(5500, false);
    }
    var following = peer.logStamped(5001, 4000);
    peer.round(6000, true);

    assertThat(writesAt(4999)).containsExactly(stampOf(concurrent));
    assertThat(writesAt(5000))
        .containsExactly(stampOf(fast), stampOf(concurrent), stampOf(following));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSuccessorDatesAWriteAfterTheStoredOneThatItFollows(boolean isRoundComplete) {
    var first = new Peer(1, PLAIN);
    var fast = first.logStamped(5000, 5000);
    first.round(5000, false);
    first.logStamped(3000, 3000);
    first.round(4000, isRoundComplete);
    var successor = new Peer(2, PLAIN);
    var following = successor.logStamped(5001, 4500);
    successor.round(6000, true);

    assertThat(writesAt(4999)).doesNotContain(stampOf(fast), stampOf(following));
    assertThat(writesAt(5000)).contains(stampOf(fast), stampOf(following));
  }

  @Test
  void aSuccessorContinuesAfterAChunkThatExceedsItsMemory() {
    var first = new Peer(1, PLAIN);
    var ids = LongStream.range(0, 500_000).mapToObj(PointId::num).toList();
    var large = first.log(LOG, 1500, new UpdateOperation.DeletePoints(ids));
    first.round(2000, true);
    memory = new MemoryBudget(1 << 20, Duration.ZERO);

    var successor = new Peer(2, PLAIN);

    assertThat(successor.writer.lastChunk()).isEqualTo(first.writer.lastChunk());
    var following = successor.log(LOG, 2500, WRITE);
    successor.round(3000, true);
    assertThat(writesAt(3000)).containsExactly(stampOf(large), stampOf(following));
  }

  @Test
  void aWriteWithAFastClockIsPartOfTheMomentsAfterItsRound() {
    var peer = new Peer(1, PLAIN);
    var fast = peer.log(LOG, 900_000_000, WRITE);
    peer.round(2000, true);

    assertThat(writesAt(2000)).containsExactly(stampOf(fast));
  }

  @Test
  void aDefinitionWithASlowClockJoinsNoMomentThatWasComplete() {
    var peer = new Peer(1, PLAIN);
    peer.round(5000, true);
    peer.definitions.add(2000, withVector("v"));
    peer.round(6000, true);

    assertThat(vectorsAt(5000)).doesNotContain("v");
    assertThat(vectorsAt(6000)).contains("v");
  }

  @Test
  void aSuccessorWithASlowClockAddsNothingToTheListedMomentsOfAnIdleChain() {
    var former = new Peer(1, PLAIN);
    former.round(2000, true);
    former.round(900_000, true);
    var chain = repository().find(COLLECTION, COLLECTION).orElseThrow();
    repository().write(chain.with(chain.times().with(former.writer.idle().orElseThrow())));

    nowMillis = 895_000;
    var next = new Peer(2, PLAIN);
    var write = next.log(LOG, 895_000, WRITE);
    next.round(901_000, true);

    assertThat(writesAt(900_000)).isEmpty();
    assertThat(writesAt(901_000)).containsExactly(stampOf(write));
  }

  @Test
  void aWriterIgnoresAStepUntilItIsRecorded() {
    var peer = new Peer(1, PLAIN);
    var steps = new ArrayList<Timeline.Skip>();
    peer.round(2000, true);
    assertThat(peer.writer.followClock(steps::add)).isTrue();

    errorMillis = 500_000;
    peer.round(503_000, true);
    assertThat(peer.writer.completeMillis()).isEqualTo(3000);
    assertThat(peer.writer.followClock(steps::add)).isTrue();
    assertThat(steps).containsExactly(new Timeline.Skip(3000, 503_000, Timeline.Cause.STEP));

    errorMillis = 0;
    nowMillis = 4000;
    assertThat(peer.writer.followClock(steps::add)).isFalse();
  }

  @Test
  void aRoundWaitsForWhatOnlyAnotherReplicaHas() {
    var peer = new Peer(1, PLAIN);
    var write = peer.log(LOG, 1500, WRITE);
    peer.laggingReads = 2;
    peer.round(2000, true);

    assertThat(replayed(plan(0, PLAIN, 2000))).containsExactly(stampOf(write));
  }

  @Test
  void aTakeoverContinuesTheLatestWriterAlthoughAFormerOneHasMoreChunks() {
    var former = new Peer(1, PLAIN);
    former.round(2000, true);
    nowMillis = 3000;
    var latest = new Peer(2, withVector("v"));
    latest.round(3000, true);
    long base = latest.writer.checkpoint().orElseThrow().chunk();
    var first = former.log(LOG, 3100, WRITE);
    former.round(3200, false);
    var second = former.log(LOG, 3300, WRITE);
    former.round(3400, false);

    nowMillis = 4000;
    var next = new Peer(3, withVector("v"));
    next.logged.addAll(former.logged);
    next.round(4000, true);

    assertThat(replayed(plan(base, withVector("v"), 4000)))
        .containsExactly(stampOf(first), stampOf(second));
  }

  @Test
  void aFormerWriterDoesNotOverrideALaterDefinition() {
    var former = new Peer(1, PLAIN);
    former.round(2000, true);
    nowMillis = 3000;
    var latest = new Peer(2, withVector("new"));
    latest.round(4000, true);
    long base = latest.writer.checkpoint().orElseThrow().chunk();
    former.log(LOG, 2100, WRITE);
    former.round(4100, false);
    former.definitions.add(2500, withVector("old"));
    former.round(4200, false);
    latest.round(5000, true);
    latest.writer.seal();

    assertThat(vectorsAt(4500)).contains("new");
    assertThat(NewVector.of(plan(base, withVector("new"), 4500).content().config().params()))
        .containsKey("new");
  }

  /** A round can store the definition before it reads the write. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aShardKeyThatIsLearnedLateDatesFromItsFirstWrite(boolean isStoredFirst) {
    var peer = new Peer(1, PLAIN);
    peer.round(2000, true);
    peer.definitions.add(9000, withKey());
    if (isStoredFirst) {
      peer.round(9100, false);
    }
    peer.log(KEY_LOG, 3000, WRITE);
    peer.round(9200, true);

    assertThat(definitionAt(2999).keys()).isEmpty();
    assertThat(definitionAt(3000).keys()).hasSize(1);
  }

  @Test
  void aLateWriteDoesNotChangeTheDefinitionOfMomentsThatWereComplete() {
    var former = new Peer(1, withVector("v"));
    former.round(5000, true);
    nowMillis = 9000;
    var next = new Peer(2, withKey());
    next.log(KEY_LOG, 2000, WRITE);
    next.round(9100, true);

    assertThat(vectorsAt(5000)).contains("v");
    assertThat(definitionAt(5001).keys()).hasSize(1);
  }

  private static CollectionEntry withVersions(CollectionEntry entry, VectorVersions versions) {
    return new CollectionEntry(
        "c",
        COLLECTION,
        entry.config().withVersions(versions),
        Map.of(),
        entry.shards(),
        List.of(),
        List.of(),
        0);
  }

  @Test
  void datesVectorFromFirstWriteUnderItsVersion() {
    var peer = new Peer(1, PLAIN);
    peer.round(2000, true);
    peer.log(LOG, 2500, WRITE);
    peer.log(LOG, 3000, WRITE, 7);
    peer.definitions.add(
        9000, withVersions(withVector("v"), new VectorVersions(7, 0, Map.of("v", 7L))));
    peer.round(9100, true);

    assertThat(vectorsAt(2999)).doesNotContain("v");
    assertThat(vectorsAt(3000)).contains("v");
  }

  @Test
  void reportsGapIfWritesHaveUsedSkippedVersionOfDeletedVector() {
    var peer = new Peer(1, PLAIN);
    peer.round(2000, true);
    peer.log(LOG, 3000, WRITE, 7);
    peer.definitions.add(9000, withVersions(PLAIN, new VectorVersions(8, 8, Map.of())));

    assertThat(peer.round(9100, true)).get().asString().startsWith("gap");
  }

  @Test
  void replaysOnlyTheLatestOfTwoWritersWithTheSameParent() {
    var former = new Peer(1, PLAIN);
    var latest = new Peer(2, PLAIN);
    former.log(LOG, 1500, WRITE);
    former.round(2000, true);
    var write = latest.log(LOG, 1600, WRITE);
    latest.round(2000, true);
    latest.round(3000, true);
    latest.writer.seal();

    assertThat(replayed(plan(0, PLAIN, 3000))).containsExactly(stampOf(write));
  }

  @Test
  void aChunkOfAnotherBranchDoesNotFillAHole() {
    var former = new Peer(1, PLAIN);
    var latest = new Peer(2, PLAIN);
    former.round(2000, true);
    latest.log(LOG, 1600, WRITE);
    latest.round(2000, true);
    var lost = latest.writer.lastChunk().file();
    latest.round(3000, true);
    latest.writer.seal();

    FolderSnapshotStore.open(folder)
        .remove("backups/archives/%s/%s/0/%s".formatted(COLLECTION, COLLECTION, lost));

    assertThatThrownBy(() -> plan(0, PLAIN, 3000)).hasMessageContaining("lacks its chunk");
  }

  @Test
  void continuesTheChunksOfAnEarlierRelease() throws IOException {
    var old = new Peer(1, PLAIN);
    var first = old.log(LOG, 1500, WRITE);
    old.round(2000, true);
    var unlinked = removeParent(old.writer.lastChunk());
    assertThat(unlinked.file()).matches("0000000001_1_2000_1000_od_[0-9a-f]{8}\\.chunk");

    var upgraded = new Peer(2, PLAIN);
    var second = upgraded.log(LOG, 2500, WRITE);
    upgraded.round(3000, true);

    assertThat(upgraded.writer.lastChunk().parent()).isEqualTo(unlinked.id());
    assertThat(replayed(plan(0, PLAIN, 3000))).containsExactly(stampOf(first), stampOf(second));
  }

  /** Gives a stored chunk the name that release 0.3.0 would have given it. */
  private ChunkName removeParent(ChunkName name) throws IOException {
    var unlinked =
        new ChunkName(
            name.number(),
            name.term(),
            name.completeMillis(),
            name.oldestMillis(),
            name.parts(),
            name.checksum(),
            null);
    var chunks = folder.resolve("backups/archives/%s/%s/0".formatted(COLLECTION, COLLECTION));
    Files.move(chunks.resolve(name.file()), chunks.resolve(unlinked.file()));
    return unlinked;
  }

  @Test
  void theChunkOfABaseHoldsNoOperations() {
    var peer = new Peer(1, PLAIN);
    peer.log(LOG, 1500, WRITE);
    peer.round(2000, true);

    peer.writer.prepareBase();

    assertThat(peer.writer.checkpoint().orElseThrow().chunk())
        .isEqualTo(peer.writer.lastChunk().number());
    assertThat(peer.writer.lastChunk().parts()).isEmpty();
  }

  @Test
  void anIndexThatIsLearnedLateDatesFromItsAnnouncement() {
    var index =
        new CatalogCommand.CreateIndex(
            "c", JsonPath.of("a"), FieldSchema.of(FieldSchema.FieldType.KEYWORD));
    var peer = new Peer(1, PLAIN);
    peer.round(2000, true);
    peer.definitions.add(
        9000,
        CatalogFixtures.entry(CatalogFixtures.after(CatalogFixtures.withShards(1), index)),
        List.of(1500L, 3000L));
    peer.round(9100, true);

    assertThat(definitionAt(2999).indexes()).isEmpty();
    assertThat(definitionAt(3000).indexes()).containsOnlyKeys("a");
  }

  @Test
  void reportsGapIfAVectorWithoutWritesCameAndWentUnseen() {
    var peer = new Peer(1, PLAIN);
    peer.round(2000, true);
    peer.definitions.add(
        9000, withVersions(PLAIN, new VectorVersions(8, 8, Map.of())), List.of(3000L, 6000L));

    assertThat(peer.round(9100, true)).get().asString().startsWith("gap");
  }

  @Test
  void onlyTheDeletionOfAShardKeyIsARemoval() {
    var with = Content.of(withKey(), List.of());
    var without = Content.of(PLAIN, List.of());

    assertThat(ArchivePolicy.Backlog.between(with, without).hasRemoval()).isTrue();
    assertThat(ArchivePolicy.Backlog.between(without, with).hasRemoval()).isFalse();
  }
}
