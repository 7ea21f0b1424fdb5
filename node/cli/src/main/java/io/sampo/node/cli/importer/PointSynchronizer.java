package io.sampo.node.cli.importer;

import io.sampo.node.cli.admin.AdminException.Kind;
import io.sampo.node.cli.collection.BatchPool;
import io.sampo.node.cli.importer.CollectionImportCounters.Mismatch;
import io.sampo.storage.model.PointId;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.vector.DenseVectorEncoding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Synchronizes the points of one shard key from the source to the target, in a single pass. The
 * calling thread merges the sorted ids of source and target into batches. Worker threads compare
 * each batch and write the differences.
 */
final class PointSynchronizer {
  /**
   * The target size of an upsert batch. It stays below 1 MiB, which is both the lowest request size
   * limit that a server can have and nginx's default limit.
   */
  private static final int BATCH_BYTES = 960 << 10;

  /** The most upsert batches whose points are read with one request. */
  private static final int MAX_UPSERTS_PER_READ = 4;

  /**
   * The heap that a worker needs per byte of a read, for both sides' responses and their copies.
   */
  private static final int HEAP_BYTES_PER_READ_BYTE = 16;

  /**
   * The maximum size of one imported point. It depends on the heap size, because up to six copies
   * of a point are in memory at once.
   */
  private static final int MAX_POINT_BYTES =
      (int) Math.min(Runtime.getRuntime().maxMemory() / 7, 1 << 30);

  private static final int FIRST_BATCH_POINTS = 32;
  private static final int MAX_BATCH_POINTS = 1024;

  /**
   * Maximum number of points that the target may reject. More rejections suggest a problem with the
   * target rather than with individual points.
   */
  private static final int MAX_REJECTED_POINTS = 100;

  private final SourcePointReader source;
  private final RemotePointsClient target;
  private final ImportPassSharedState pass;
  private final BatchPool<Boolean> workers;
  private final VerifiedPointChecksumCache verified;
  private final CollectionImportCounters tally;
  private final PointEquivalenceChecker comparator;
  private final String scope;

  /** The cosine vectors that a write would round again. Parsing the others would only cost time. */
  private final Map<String, DenseVectorEncoding> rounded;

  /** The target size of a read. A read is split if its response is more than twice as large. */
  private final int readBytes;

  private volatile int batchPoints = FIRST_BATCH_POINTS;

  PointSynchronizer(
      SourcePointReader source,
      RemotePointsClient target,
      ImportPassSharedState pass,
      BatchPool<Boolean> workers,
      VerifiedPointChecksumCache verified,
      CollectionImportCounters tally) {
    this.source = source;
    this.target = target;
    this.pass = pass;
    this.workers = workers;
    this.verified = verified;
    this.tally = tally;
    this.readBytes =
        Math.clamp(
            Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_READ_BYTE / workers.size(),
            BATCH_BYTES,
            MAX_UPSERTS_PER_READ * BATCH_BYTES);
    this.comparator = new PointEquivalenceChecker(target.collection().denseVectors());
    this.rounded = new HashMap<>(target.collection().cosineEncodings());
    rounded
        .values()
        .removeIf(
            type -> type.keepsLengths() || type.equals(DenseVectorEncoding.of(Datatype.FLOAT32)));
    this.scope = target.shardKey() + " " + target.collection().name();
  }

  /**
   * Submits all batches to the workers.
   *
   * @param keepExtra true to ignore the points that only the target has
   */
  void start(boolean keepExtra) {
    var sourceIds = new PointIdCursor(source);
    var targetIds = new PointIdCursor(target);
    var order = Comparator.<PointId>nullsLast(Comparator.naturalOrder());
    while (sourceIds.peek() != null || targetIds.peek() != null) {
      var ids = new ArrayList<PointId>();
      var onTarget = new HashSet<PointId>();
      var extra = new ArrayList<PointId>();
      while (ids.size() < batchPoints && extra.size() < MAX_BATCH_POINTS) {
        int comparison = order.compare(sourceIds.peek(), targetIds.peek());
        if (comparison > 0) {
          extra.add(targetIds.take());
        } else if (sourceIds.peek() == null) {
          break;
        } else {
          ids.add(sourceIds.take());
          if (comparison == 0) {
            onTarget.add(targetIds.take());
          }
        }
      }
      workers.submit(() -> {
        delete(keepExtra ? List.of() : extra);
        syncInParts(ids, onTarget);
        pass.advance(ids.size());
        return true;
      });
      while (workers.isDue()) {
        workers.take();
      }
    }
  }

  private void syncInParts(List<PointId> ids, Set<PointId> onTarget) {
    if (ids.isEmpty() || trySync(ids, onTarget, 2 * readBytes)) {
      return;
    }
    if (ids.size() > 1) {
      for (var half : halves(ids)) {
        syncInParts(half, onTarget);
      }
      return;
    }
    pass.largePoint.acquireUninterruptibly();
    try {
      if (!trySync(ids, onTarget, MAX_POINT_BYTES)) {
        throw ImportException.tooLarge(
            "In '%s', %s is too large to read"
                .formatted(target.collection().name(), label(ids.getFirst())));
      }
    } finally {
      pass.largePoint.release();
    }
  }

  /**
   * Synchronizes one batch of points. Returns false without changing anything if the points read
   * from the source or the target exceed {@code maxBytes}.
   */
  private boolean trySync(List<PointId> ids, Set<PointId> onTarget, int maxBytes) {
    List<RawJsonPoint> points;
    List<RawJsonPoint> outdated;
    try {
      points = source.fetch(ids, maxBytes);
      outdated = compare(points, onTarget, maxBytes);
    } catch (ImportException e) {
      if (e.kind() == Kind.TOO_LARGE) {
        return false;
      }
      throw e;
    }
    tally.read(points.size());
    // Size later batches to 90% of the byte limit, so that few have to be split.
    batchPoints =
        Math.clamp(
            9L * readBytes * points.size() / (10L * sizeBytes(points) + 1), 1, MAX_BATCH_POINTS);
    var deletedMeanwhile = new HashSet<>(ids);
    points.forEach(point -> deletedMeanwhile.remove(point.id()));
    delete(deletedMeanwhile.stream().filter(onTarget::contains).toList());
    if (pass.writes() && !outdated.isEmpty()) {
      upsert(outdated.stream().map(point -> point.toWritten(rounded)).toList());
    }
    return true;
  }

  /** Returns the points that are missing or different on the target. */
  private List<RawJsonPoint> compare(
      List<RawJsonPoint> points, Set<PointId> onTarget, int maxBytes) {
    var unverified =
        points.stream()
            .filter(point ->
                !onTarget.contains(point.id()) || !verified.contains(verified.entry(scope, point)))
            .toList();
    var stored =
        target.fetchCopies(
            unverified.stream().filter(point -> onTarget.contains(point.id())).toList(), maxBytes);
    var outdated = new ArrayList<RawJsonPoint>();
    for (var point : unverified) {
      var copy = stored.get(point.id());
      var difference =
          copy == null
              ? Optional.of("is missing")
              : comparator.difference(point, copy).map(part -> "differs in its " + part);
      var entry = verified.entry(scope, point);
      if (difference.isEmpty()) {
        verified.add(entry);
      } else {
        verified.invalidate(entry);
        tally.found(
            copy == null ? Mismatch.MISSING : Mismatch.CHANGED,
            label(point.id()),
            difference.get());
        outdated.add(point);
      }
    }
    return outdated;
  }

  /**
   * Writes the points to the target. A batch that is too large or is rejected is split in half and
   * retried, so that one bad point does not block the others.
   */
  private void upsert(List<RawJsonPoint> points) {
    if (points.size() == 1 || sizeBytes(points) <= BATCH_BYTES) {
      try {
        target.upsert(points);
        tally.wrote(points.size());
        return;
      } catch (ImportException e) {
        if (!isRejection(e, points)) {
          throw e;
        }
        if (points.size() == 1) {
          skip(points.getFirst(), e);
          return;
        }
      }
    }
    for (var half : halves(points)) {
      upsert(half);
    }
  }

  /**
   * Returns true if the failure means that the target rejected the points. A disconnect during an
   * oversized request counts too, because a server may close the connection instead of reading such
   * a request.
   */
  private static boolean isRejection(ImportException failure, List<RawJsonPoint> points) {
    return failure.kind() == Kind.REJECTED
        || failure.kind() == Kind.TOO_LARGE
        || (failure.kind() == Kind.DISCONNECTED && sizeBytes(points) > BATCH_BYTES);
  }

  private void skip(RawJsonPoint point, ImportException cause) {
    var advice =
        point.sizeBytes() > BATCH_BYTES
            ? " (it has %s KiB; check service.max_request_size_mb)"
                .formatted(point.sizeBytes() >> 10)
            : "";
    if (tally.rejected(label(point.id()), cause.getMessage() + advice) > MAX_REJECTED_POINTS) {
      throw cause;
    }
  }

  private void delete(List<PointId> ids) {
    ids.forEach(id -> tally.found(Mismatch.EXTRA, label(id), "is only on the target"));
    if (pass.writes() && !ids.isEmpty()) {
      target.delete(ids);
      tally.deleted(ids.size());
    }
  }

  private String label(PointId id) {
    return "point " + id + (target.shardKey().isNull() ? "" : " of shard key " + target.shardKey());
  }

  private static int sizeBytes(List<RawJsonPoint> points) {
    return points.stream().mapToInt(RawJsonPoint::sizeBytes).sum();
  }

  private static <T> List<List<T>> halves(List<T> items) {
    return List.of(
        items.subList(0, items.size() / 2), items.subList(items.size() / 2, items.size()));
  }
}
