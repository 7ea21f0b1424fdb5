package io.sampo.storage.segment;

import io.sampo.storage.index.field.FieldIndexes;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PointState;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.segment.SegmentFiles.Layout;
import io.sampo.storage.segment.SegmentFiles.Place;
import io.sampo.storage.segment.UsageMeter.Tally;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What of a shard changes: its points, the tombstones of those that are gone, the vectors and
 * payload indexes it has. Used by one thread at a time.
 */
final class ShardWriter {
  private final Path folder;
  private final EngineSettings settings;
  private final UsageMeter usage = new UsageMeter();
  private final Tally tally = usage.tally();
  private final SegmentGroup points;
  private final SegmentGroup tombstones;
  private final List<Segment> retired = new ArrayList<>();
  private final Reservation memory;
  private final ShardIndexes indexes;
  private VectorSchema schema;
  private volatile VectorIndexing indexing;
  private int nextSegment;

  /** See {@link Manifest#shift}. */
  private long shift;

  /** The latest write of every tombstone is not before this time; spares looking at all of them. */
  private long tombstonesFrom = Long.MIN_VALUE;

  /** The latest time of an operation that came since the start. */
  private long newest = Long.MIN_VALUE;

  /** No operation from before this time will come. */
  private long settled = Long.MIN_VALUE;

  private ShardWriter(
      Path folder,
      EngineSettings settings,
      VectorSchema schema,
      VectorIndexing indexing,
      int nextSegment) {
    this.folder = folder;
    this.settings = settings;
    this.schema = schema;
    this.indexing = indexing;
    this.nextSegment = nextSegment;
    memory = settings.memory().open(MemoryBudget.Use.INDEX);
    memory.force(ShardFootprint.SHARD_BYTES);
    indexes = new ShardIndexes(folder, memory, tally);
    points = new SegmentGroup(this::newAppendable, settings.sealBytes(), tally);
    tombstones = new SegmentGroup(() -> newSegment(true), settings.sealBytes(), tally);
  }

  /** A shard without points. */
  static ShardWriter create(
      Path folder, EngineSettings settings, VectorSchema schema, VectorIndexing indexing) {
    var writer = new ShardWriter(folder, settings, schema, indexing, 0);
    try {
      writer.points.appender();
    } catch (RuntimeException e) {
      writer.close();
      throw e;
    }
    return writer;
  }

  /** The shard that a manifest describes. */
  static ShardWriter open(
      Path folder, EngineSettings settings, Manifest manifest, VectorIndexing indexing) {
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
    var opened = new ArrayList<Segment>();
    for (var entry : manifest.segments()) {
      opened.add(reopen(points, entry, Layout.points(entry.vectors())));
      indexes.restore(opened);
    }
    manifest.tombstones().forEach(entry -> reopen(tombstones, entry, Layout.TOMBSTONES));
    // The appendable segment may be of a time when some kind of vector was not kept yet.
    if (!points.appender().segment().layout().holds(schema.fields())) {
      points.roll();
    }
  }

  private Segment reopen(SegmentGroup group, Manifest.SegmentEntry entry, Layout layout) {
    var segment = Segment.open(place(entry.number()), entry, layout).reserving(memory);
    group.restore(List.of(segment));
    return segment;
  }

  private Segment newSegment(boolean ofTombstones) {
    var number = nextSegment++;
    var segment =
        ofTombstones
            ? Segment.create(number, place(number), Layout.TOMBSTONES, FieldIndexes.empty())
            : Segment.create(
                number, place(number), Layout.points(schema.fields()), indexes.empty());
    return segment.reserving(memory);
  }

  /** Where rows of points are added, and clients see no more of them than they should. */
  private Segment newAppendable() {
    var segment = newSegment(false);
    segment.seen().limit(Deferral.limits(indexing, segment.layout()));
    return segment;
  }

  private Place place(int number) {
    return new Place(
        settings.disk(), SegmentFiles.folder(folder, number), settings.vectorChunkBytes(), usage);
  }

  VectorSchema schema() {
    return schema;
  }

  /** How vectors are to be indexed; any thread. */
  VectorIndexing indexing() {
    return indexing;
  }

  void indexing(VectorIndexing changed) {
    var layout = Layout.points(schema.fields());
    if (!Arrays.equals(Deferral.limits(indexing, layout), Deferral.limits(changed, layout))) {
      // What was kept from clients by the old settings might never be due for a graph by the new.
      points.deferral().release(points.segments());
    }
    indexing = changed;
    schema = schema.withModifiersOf(changed.config().params());
  }

  /** What was read and written; any thread. */
  UsageMeter usage() {
    return usage;
  }

  /** Counts what operations read and write; to be published at the end of each. */
  Tally tally() {
    return tally;
  }

  /** The points that are there. */
  SegmentGroup points() {
    return points;
  }

  /** Deletions, and what was written of points that are not there. */
  SegmentGroup tombstones() {
    return tombstones;
  }

  /** Both. */
  List<SegmentGroup> groups() {
    return List.of(points, tombstones);
  }

  /** The segments of both. */
  List<Segment> segments() {
    var all = new ArrayList<>(points.segments());
    all.addAll(tombstones.segments());
    return all;
  }

  /** Writes the rows that were added, and ends those that they replace. */
  void write(long operation) {
    points.write(operation);
    tombstones.write(operation);
    indexes.noticeFailures(points);
  }

  /** Writes which rows have ended; the last step of an operation. */
  void writeEnds() {
    points.writeEnds();
    tombstones.writeEnds();
  }

  /** Closes appendable segments that are large enough, and begins new ones. */
  void sealWhenLarge() {
    points.sealWhenLarge();
    tombstones.sealWhenLarge();
  }

  void createVector(String name, NewVector definition) {
    schema = schema.with(name, definition).withModifiersOf(indexing.config().params());
    // The appendable segment has no room for it.
    points.roll();
  }

  void dropVector(String name) {
    schema = schema.without(name);
  }

  ShardIndexes indexes() {
    return indexes;
  }

  /** An operation of this time is applied. */
  void saw(long hlt) {
    newest = Math.max(newest, hlt);
  }

  /** Before this time nothing will come any more, so no stamp of a cell need be kept. */
  long settled() {
    return settled;
  }

  /**
   * Ends tombstones of which nothing is as late as {@code hlt}. One that holds anything later stays
   * as it is: changing it would take it from views that are being read.
   *
   * @return whether there were any
   */
  boolean forget(long hlt, long operation) {
    // A time that lies ahead says nothing about what comes after this call.
    settled = Math.max(settled, Math.min(hlt, newest));
    if (hlt <= tombstonesFrom || tombstones.isEmpty()) {
      return false;
    }
    var forgotten = false;
    for (var segment : tombstones.segments()) {
      for (int row = 0; row < segment.rowCount(); row++) {
        if (segment.deleted().endedBy(row) == 0
            && segment.rows().hlt(row) < hlt
            && PointStates.stamps(segment, row, schema, tally).latest().hlt() < hlt) {
          segment.deleted().end(row, operation);
          forgotten = true;
        }
      }
    }
    tombstonesFrom = hlt;
    tally.publish();
    return forgotten;
  }

  /** Adds the tombstone of a point in the place of an older one. */
  void addTombstone(PointState state, long operation, SegmentGroup.@Nullable Location old) {
    var stamps = state.stamps();
    tombstonesFrom = Math.min(tombstonesFrom, stamps.latest().hlt());
    tombstones.add(
        state.id(),
        operation,
        stamps.existence(),
        state.payload(),
        RowCells.encode(stamps, state.vectors(), schema),
        old);
  }

  /** Lets go of all points and tombstones. */
  void reset() {
    retired.addAll(points.clear());
    retired.addAll(tombstones.clear());
    points.appender();
  }

  /**
   * Prepares the rewrite of these segments of one group; the appendable one is closed before.
   *
   * @param operation the last one
   */
  SegmentMerge beginMerge(SegmentGroup group, List<Integer> numbers, long operation) {
    var sources = group.sealed(numbers);
    return new SegmentMerge(group, newSegment(group == tombstones), sources, operation);
  }

  /** What payload indexes a finished rewrite should have. */
  Map<JsonPath, FieldSchema> schemas(SegmentMerge merge) {
    return merge.group() == tombstones ? Map.of() : indexes.schemas();
  }

  /**
   * Puts a finished rewrite in the place of its sources.
   *
   * @return whether they were still there
   */
  boolean replace(SegmentMerge merge) {
    if (!merge.group().contains(merge.sources())) {
      return false;
    }
    merge.catchUp();
    retired.addAll(merge.sources());
    if (merge.group() == points) {
      indexes.merged(merge.merged(), merge.sources());
    }
    if (!merge.group().replace(merge.sources(), merge.merged())) {
      retired.add(merge.merged());
    }
    return true;
  }

  /** Segments that no later manifest names. */
  List<Segment> retired() {
    return List.copyOf(retired);
  }

  /** Forgets segments whose files are gone. */
  void released(List<Segment> gone) {
    retired.removeAll(gone);
    gone.forEach(Segment::releaseMemory);
  }

  /** Everything written so far, as readers of {@code operation} see it. */
  Snapshot snapshot(long operation) {
    var all = views(points, operation);
    long deferred = points.deferral().count();
    return new Snapshot(
        operation,
        schema,
        all,
        deferred == 0 ? all : all.stream().map(this::seen).toList(),
        deferred,
        views(tombstones, operation),
        settings,
        usage);
  }

  /** The part of a segment that clients see. */
  private SegmentView seen(SegmentView view) {
    var seen = view.segment().seen();
    return new SegmentView(
        view.segment(),
        schema,
        indexing,
        Math.min(view.bound(), seen.bound()),
        view.live() - seen.deferred() + seen.formerCount(),
        view.operation(),
        seen.former());
  }

  private List<SegmentView> views(SegmentGroup group, long operation) {
    var views = new ArrayList<SegmentView>();
    for (var segment : group.segments()) {
      views.add(
          new SegmentView(
              segment, schema, indexing, segment.rowCount(), segment.liveCount(), operation, null));
    }
    return views;
  }

  /** What a flush of everything written so far has to say. */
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

  private static List<Manifest.SegmentEntry> entries(SegmentGroup group) {
    var entries = new ArrayList<Manifest.SegmentEntry>();
    for (var segment : group.segments()) {
      entries.add(
          new Manifest.SegmentEntry(
              segment.number(),
              segment.isSealed(),
              segment.order().isSorted(),
              segment.layout().slots(),
              SegmentFiles.of(segment.files())));
    }
    return entries;
  }

  void close() {
    // Readers keep the last view while the shard is reopened, and both would not fit.
    segments().forEach(segment -> segment.indexes().unloadAll());
    segments().forEach(Segment::close);
    retired.forEach(Segment::close);
    memory.close();
  }
}
