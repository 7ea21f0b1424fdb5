package io.sampo.storage.engine;

import io.sampo.storage.io.Unmapper;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.optimizer.MergeTask;
import io.sampo.storage.scheduling.WritePool;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.search.ReadRecovery;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.SegmentFiles.Layout;
import io.sampo.storage.segment.SegmentFiles.SegmentIo;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardHeapOverhead;
import io.sampo.storage.segment.ShardIoUsageMeter;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.VectorIndexPolicy;
import io.sampo.storage.segment.field.FieldWriteTimestamps;
import io.sampo.storage.segment.field.VectorSchema;
import io.sampo.storage.segment.write.DeletedKeys;
import io.sampo.storage.segment.write.PointConflictResolver;
import io.sampo.storage.segment.write.PointsHiddenUntilIndexed;
import io.sampo.storage.segment.write.WritableSegmentSet;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A shard's mutable points, tombstones, vector schema and payload indexes. Not thread-safe. */
final class ShardWriter {
  /** A scan of tombstones offers its turn after this many rows. */
  private static final int ROWS_PER_TURN = 1024;

  private final Path folder;
  private final Unmapper unmapper;
  private final EngineSettings settings;
  private final ShardIoUsageMeter usage = new ShardIoUsageMeter();
  private final UsageCounter tally = usage.tally();
  private final WritableSegmentSet points;
  private final WritableSegmentSet tombstones;
  private final List<Segment> retired = new CopyOnWriteArrayList<>();
  private final Reservation memory;
  private final ShardPayloadIndexManager indexes;
  private final VectorRepairer repairs;
  private VectorSchema schema;
  private volatile VectorIndexPolicy indexing;
  private int nextSegment;

  /**
   * The value to add to a WAL position to get the shard's operation number. It is nonzero after a
   * snapshot has been installed.
   */
  private long shift;

  /**
   * A lower bound on the timestamps of all tombstones. A purge whose cutoff is not above this bound
   * can skip its scan.
   */
  private long tombstonesFrom = Long.MIN_VALUE;

  /** The highest operation timestamp applied since startup. */
  private long newest = Long.MIN_VALUE;

  /** Low watermark: no operation with an earlier timestamp will arrive. */
  private long settled = Long.MIN_VALUE;

  /** The time below which the last purge has worked, and the last operation that it has seen. */
  private long purgedHlt = Long.MIN_VALUE;

  private long purgedOperation;

  private ShardWriter(
      Path folder,
      EngineSettings settings,
      VectorSchema schema,
      VectorIndexPolicy indexing,
      int nextSegment) {
    this.folder = folder;
    unmapper = new Unmapper(settings.disk(), folder);
    this.settings = settings;
    this.schema = schema;
    this.indexing = indexing;
    this.nextSegment = nextSegment;
    repairs = new VectorRepairer(folder);
    memory = settings.memory().open(MemoryBudget.Use.INDEX);
    memory.force(ShardHeapOverhead.SHARD_BYTES);
    indexes = new ShardPayloadIndexManager(folder, settings.memory(), memory, tally);
    points = new WritableSegmentSet(this::newAppendable, settings.sealBytes(), tally);
    tombstones =
        new WritableSegmentSet(() -> newSegment(Layout.TOMBSTONES), settings.sealBytes(), tally);
  }

  static ShardWriter create(
      Path folder, EngineSettings settings, VectorSchema schema, VectorIndexPolicy indexing) {
    var writer = new ShardWriter(folder, settings, schema, indexing, 0);
    try {
      writer.points.appender();
    } catch (RuntimeException e) {
      writer.close();
      throw e;
    }
    return writer;
  }

  static ShardWriter open(
      Path folder, EngineSettings settings, Manifest manifest, VectorIndexPolicy indexing) {
    var writer =
        new ShardWriter(folder, settings, manifest.schema(), indexing, manifest.nextSegment());
    writer.shift = manifest.shift();
    manifest.indexes().forEach(writer.indexes::declare);
    try {
      writer.restore(manifest);
    } catch (RuntimeException | Error e) {
      writer.close();
      throw e;
    }
    return writer;
  }

  private void restore(Manifest manifest) {
    manifest.segments().forEach(entry -> reopen(points, entry, Layout.points(entry.vectors())));
    indexes.restore(points.segments());
    manifest.tombstones().forEach(entry -> reopen(tombstones, entry, Layout.TOMBSTONES));
  }

  private void reopen(WritableSegmentSet group, Manifest.SegmentEntry entry, Layout layout) {
    var segment = Segment.open(place(entry.number()), entry, layout);
    segment.markChecked(); // when it was written, or by the ShardUpgrader
    group.restore(segment);
  }

  /** Creates a segment without payload indexes. */
  private Segment newSegment(Layout layout) {
    var number = nextSegment++;
    return Segment.create(number, place(number), layout);
  }

  /**
   * Creates an appendable segment for points. With {@code prevent_unoptimized}, the segment hides
   * new points once it exceeds the indexing threshold.
   */
  private Segment newAppendable() {
    var segment = newSegment(Layout.points(schema.fields()));
    indexes.addTo(segment);
    segment.seen().limit(PointsHiddenUntilIndexed.limits(indexing, segment.layout()));
    return segment;
  }

  private SegmentIo place(int number) {
    return new SegmentIo(
        settings.disk(),
        SegmentFiles.folder(folder, number),
        settings.vectorChunkBytes(),
        usage,
        memory,
        settings.memory()::hasRoomForCache,
        settings.damage(),
        unmapper);
  }

  /** Thread-safe. */
  Unmapper unmapper() {
    return unmapper;
  }

  /** Returns a number above those of all segments so far. */
  int nextSegment() {
    return nextSegment;
  }

  Path folder() {
    return folder;
  }

  VectorSchema schema() {
    return schema;
  }

  /** Returns the vector indexing policy. Thread-safe. */
  VectorIndexPolicy indexing() {
    return indexing;
  }

  void indexing(VectorIndexPolicy changed) {
    var layout = Layout.points(schema.fields());
    if (!Arrays.equals(
        PointsHiddenUntilIndexed.limits(indexing, layout),
        PointsHiddenUntilIndexed.limits(changed, layout))) {
      // Reveal the rows that are hidden until indexed: the new settings might never index them.
      points.deferral().release(points.segments());
    }
    indexing = changed;
  }

  /** Returns the shard's I/O usage meter. Thread-safe. */
  ShardIoUsageMeter usage() {
    return usage;
  }

  /** Returns the counter of the writer's I/O bytes, which is published after each operation. */
  UsageCounter tally() {
    return tally;
  }

  /** Returns the segments that hold points, as opposed to tombstones. */
  WritableSegmentSet points() {
    return points;
  }

  /**
   * Returns the segments that store tombstones. A tombstone records a deleted point, or an update
   * to a point that does not exist.
   */
  WritableSegmentSet tombstones() {
    return tombstones;
  }

  /** Returns both segment sets: that of points and that of tombstones. */
  List<WritableSegmentSet> groups() {
    return List.of(points, tombstones);
  }

  /** Returns all point and tombstone segments. */
  List<Segment> segments() {
    var all = new ArrayList<>(points.segments());
    all.addAll(tombstones.segments());
    return all;
  }

  /** Writes the buffered rows and payload updates, and deletes the superseded rows. */
  void write(long operation) {
    points.write(operation);
    points.segments().forEach(segment -> segment.updates().write(tally));
    tombstones.write(operation);
    indexes.noticeFailures(points);
  }

  /** Appends each segment's buffered deletions to its log, as the last step of an operation. */
  void writeDeletions() {
    points.writeDeletions();
    tombstones.writeDeletions();
  }

  /** Checks the structure of what has been written since the last call. */
  void checkWritten() {
    segments().forEach(Segment::checkWritten);
  }

  VectorRepairer repairs() {
    return repairs;
  }

  /** Seals each appendable segment that has reached its size limit, and starts a new one. */
  void sealWhenLarge() {
    if (points.sealWhenLarge()) {
      indexes.limitHeap(points.segments());
    }
    tombstones.sealWhenLarge();
  }

  void createVector(String name, VectorShape shape) {
    schema = schema.with(name, shape);
  }

  /**
   * Adds and drops vectors. It ignores a schema that is older than the shard's, and one without a
   * version unless the shard is empty.
   */
  void followVectors(ShardSchema wanted) {
    boolean isEmpty = points.segments().stream().allMatch(segment -> segment.rowCount() == 0);
    if (wanted.version() >= schema.versions().version() && (wanted.version() > 0 || isEmpty)) {
      schema = schema.following(wanted);
    }
  }

  /** Returns the vectors and payload indexes. */
  ShardSchema shardSchema() {
    return new ShardSchema(schema.shapes(), schema.versions(), indexes.schemas());
  }

  void dropVector(String name) {
    schema = schema.without(name);
  }

  ShardPayloadIndexManager indexes() {
    return indexes;
  }

  /** Records the hybrid logical timestamp of an applied write, if it is the highest so far. */
  void saw(long hlt) {
    newest = Math.max(newest, hlt);
  }

  /**
   * Returns the low watermark of write timestamps. No older write can still arrive, so older
   * timestamps can be discarded.
   */
  long settled() {
    return settled;
  }

  /** Returns the deleted payload keys that the last purge has left for merges to remove. */
  DeletedKeys purgedKeys() {
    return new DeletedKeys(schema, purgedHlt, purgedOperation);
  }

  /**
   * Purges tombstones last written before the hybrid logical time {@code hlt}.
   *
   * @return true if any were purged
   */
  boolean purgeTombstones(long hlt, long operation) {
    // Advance the time before which no more writes can arrive. Cap it at the newest applied write,
    // because `hlt` may be in the future.
    settled = Math.max(settled, Math.min(hlt, newest));
    purgedHlt = hlt;
    purgedOperation = operation;
    if (hlt <= tombstonesFrom || tombstones.isEmpty()) {
      return false;
    }
    var forgotten = false;
    for (var segment : tombstones.segments()) {
      for (int row = 0; row < segment.rowCount(); row++) {
        if (row % ROWS_PER_TURN == 0) {
          WritePool.offerTurn();
        }
        if (segment.deleted().deletedBy(row) == 0
            && segment.rows().hlt(row) < hlt
            && PointConflictResolver.stamps(segment, row, schema, tally).latest().hlt() < hlt) {
          segment.deleted().end(row, operation);
          forgotten = true;
        }
      }
    }
    tombstonesFrom = hlt;
    tally.publish();
    return forgotten;
  }

  /** Adds a point's tombstone, superseding {@code old} if present. */
  void addTombstone(
      ReplicatedPoint state, long operation, WritableSegmentSet.@Nullable Location old) {
    var stamps = state.stamps();
    tombstonesFrom = Math.min(tombstonesFrom, stamps.latest().hlt());
    tombstones.add(
        state.id(),
        operation,
        stamps.existence(),
        state.payload(),
        FieldWriteTimestamps.encode(stamps, state.vectors(), schema),
        old);
  }

  /** Drops all points and tombstones. */
  void reset() {
    retired.addAll(points.clear());
    retired.addAll(tombstones.clear());
    points.appender();
    indexes.updateFailures(points.segments());
  }

  /**
   * Prepares a merge of point or tombstone segments. Seals the appendable one if it is a source.
   *
   * @param operation the last applied operation
   */
  SegmentMerger beginMerge(WritableSegmentSet group, MergeTask task, long operation) {
    var sources = group.sealed(task.segments());
    var first = sources.getFirst();
    // Compact only the payloads, unless prevent_unoptimized is hiding new rows of this segment or
    // keeping its old rows visible. Those cases need a full merge.
    boolean preservesRowNumbers =
        task.reason() == MergeTask.Reason.PAYLOADS
            && first.seen().deferred() == 0
            && first.seen().visibleSupersededCount() == 0;
    var current = group == tombstones ? Layout.TOMBSTONES : Layout.points(schema.fields());
    var output = newSegment(preservesRowNumbers ? first.layout() : current);
    return new SegmentMerger(group, output, sources, operation, purgedKeys(), preservesRowNumbers);
  }

  /** Returns the payload indexes that the merge output must have. Thread-safe. */
  Map<JsonPath, FieldSchema> schemas(SegmentMerger merge) {
    return merge.group() == tombstones ? Map.of() : indexes.schemas();
  }

  /** Replaces a merge's sources with its output. Returns false if the sources no longer exist. */
  boolean replace(SegmentMerger merge) {
    if (!merge.group().contains(merge.sources())) {
      return false;
    }
    merge.catchUp();
    retired.addAll(merge.sources());

    if (!merge.group().replace(merge.sources(), merge.merged())) {
      retired.add(merge.merged());
    }
    indexes.updateFailures(points.segments());
    return true;
  }

  /** Returns the replaced segments, whose files the next flush deletes. Thread-safe. */
  List<Segment> retired() {
    return List.copyOf(retired);
  }

  /** Releases retired segments whose files have been deleted. */
  void released(List<Segment> gone) {
    retired.removeAll(gone);
    gone.forEach(Segment::releaseMemory);
  }

  /**
   * Returns a read view of everything written up to {@code operation}.
   *
   * @param recovery deals with the damage found by its reads
   */
  ShardSearcher snapshot(long operation, ReadRecovery recovery) {
    var all = views(points, operation);
    long deferred = points.deferral().count();
    return new ShardSearcher(
        operation,
        schema,
        all,
        deferred == 0 ? all : all.stream().map(this::seen).toList(),
        deferred,
        views(tombstones, operation),
        settings,
        usage,
        recovery,
        unmapper.generation(segments().stream().map(one -> one.place().folder()).toList()),
        null);
  }

  /**
   * Returns the segment as clients see it, which excludes rows that stay hidden until they are
   * indexed.
   */
  private SegmentView seen(SegmentView view) {
    var seen = view.segment().seen();
    return new SegmentView(
        view.segment(),
        schema,
        indexing,
        Math.min(view.bound(), seen.bound()),
        view.live() - seen.deferred() + seen.visibleSupersededCount(),
        view.operation(),
        seen.former(),
        null,
        view.payloads());
  }

  private List<SegmentView> views(WritableSegmentSet group, long operation) {
    var views = new ArrayList<SegmentView>();
    for (var segment : group.segments()) {
      views.add(
          new SegmentView(
              segment,
              schema,
              indexing,
              segment.rowCount(),
              segment.liveCount(),
              operation,
              null,
              null,
              segment.updates().current()));
    }
    return views;
  }

  /** Returns the manifest for a flush of everything written so far. */
  Manifest manifest(long operation, byte[] replicaState) {
    return new Manifest(
        operation,
        shift,
        replicaState,
        nextSegment,
        schema,
        indexes.creations(),
        entries(points),
        entries(tombstones));
  }

  private List<Manifest.SegmentEntry> entries(WritableSegmentSet group) {
    var entries = new ArrayList<Manifest.SegmentEntry>();
    for (var segment : group.segments()) {
      segment.checkWritten();
      var files = segment.files();
      files.values().forEach(file -> file.identify(settings.ids()));
      entries.add(
          new Manifest.SegmentEntry(
              segment.number(),
              segment.isSealed(),
              segment.order().isSorted(),
              segment.layout().slots(),
              SegmentFiles.of(files),
              segment.vectorCounts(),
              false,
              segment.settledCheck()));
    }
    return entries;
  }

  void close() {
    // Free the on-heap indexes too. Otherwise running reads would keep them in memory while the
    // reopened shard builds new ones.
    segments().forEach(Segment::close);
    segments().forEach(segment -> segment.indexes().unloadAll());
    retired.forEach(Segment::close);
    memory.close();
    unmapper.close();
  }
}
