package io.sampo.node.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.cli.collection.BatchPool;
import io.sampo.node.cli.collection.BatchSender;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.rows.JsonValues;
import io.sampo.node.cli.rows.Row;
import io.sampo.storage.model.PointId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Sends points in parallel batches, and reports the batches as done in the order in which they were
 * filled. A batch waits for earlier ones that share an id with it, so the last row with an id wins.
 * Only one thread may use it.
 */
final class Uploader implements AutoCloseable {
  /** The estimated size of a batch, which keeps requests below nginx's default limit of 1 MB. */
  private static final long MAX_BATCH_BYTES = 900 << 10;

  /**
   * The most rows that the server may reject before the load fails. Finding each takes several
   * requests, and so many probably have a common cause.
   */
  private static final int MAX_SERVER_REJECTIONS = 200;

  /** Receives each batch when it and all earlier ones are done. */
  @FunctionalInterface
  interface Listener {
    void onDone(List<LoadPoint> written, List<Row> rejected);
  }

  private static final class Batch {
    final List<LoadPoint> points = new ArrayList<>();
    final Set<PointId> ids = new HashSet<>();
    final List<LoadPoint> written = new ArrayList<>();
    final List<Row> rejected = new ArrayList<>();
    int rows;
    long bytes;
  }

  private final LoadTarget target;
  private final PointUpdater updater;
  private final RepeatedRows repeated;
  private final BatchSender<LoadPoint> sender;
  private final int parallel;
  private final int maxRows;
  private final boolean collectsRejects;
  private final Set<JsonNode> shardKeys;
  private final Listener listener;
  private final BatchPool<Batch> pool;
  private final Deque<Batch> uploads = new ArrayDeque<>();
  private final AtomicInteger serverRejections = new AtomicInteger();
  private Batch batch = new Batch();

  Uploader(
      LoadTarget target,
      PointUpdater updater,
      RepeatedRows repeated,
      List<LoadPlan.Text> models,
      Set<JsonNode> shardKeys,
      int parallel,
      int maxRows,
      boolean collectsRejects,
      Listener listener) {
    this.target = target;
    this.updater = updater;
    this.repeated = repeated;
    this.sender =
        new BatchSender<>(
            target.client(),
            LoadPoint::id,
            models.isEmpty() ? null : text -> documents(models, text));
    this.shardKeys = new HashSet<>(shardKeys);
    this.parallel = parallel;
    this.maxRows = maxRows;
    this.collectsRejects = collectsRejects;
    this.listener = listener;
    this.pool = new BatchPool<>("load", parallel);
  }

  private static Map<String, ?> documents(List<LoadPlan.Text> models, String text) {
    return models.stream()
        .collect(
            Collectors.toMap(
                LoadPlan.Text::vector,
                model -> model.document().<ObjectNode>deepCopy().put("text", text)));
  }

  /** Adds the row that has this position in the input. */
  void add(LoadPoint point, long position) {
    if (!point.shardKey().isNull() && shardKeys.add(point.shardKey())) {
      target.createShardKey(point.shardKey());
    }
    addTogether(repeated.release(point, position));
  }

  /** Adds rows with one id to one batch, in which they count as one. */
  private void addTogether(List<LoadPoint> rows) {
    if (!rows.isEmpty()) {
      reserve(RepeatedRows.estimateBytes(rows));
      batch.points.addAll(rows);
      batch.ids.add(rows.getFirst().id());
    }
  }

  /** Adds a row with a fault, which the listener gets with its batch. */
  void reject(Row row) {
    reserve(JsonValues.estimateBytes(row.values()));
    batch.rejected.add(row);
  }

  private void reserve(long bytes) {
    if (batch.rows == maxRows || batch.bytes + bytes > MAX_BATCH_BYTES) {
      submit();
    }
    batch.rows++;
    batch.bytes += bytes;
  }

  /** Returns when all rows are done. */
  void flush() {
    for (var rows : repeated.releaseAll()) {
      addTogether(rows);
    }
    submit();
    while (!uploads.isEmpty()) {
      awaitOldest();
    }
  }

  private void submit() {
    var full = batch;
    if (full.rows == 0) {
      return;
    }
    batch = new Batch();
    while (uploads.stream().anyMatch(upload -> !Collections.disjoint(upload.ids, full.ids))
        || !hasRoom(full)) {
      awaitOldest();
    }
    uploads.add(full);
    pool.submit(() -> send(full));
  }

  /**
   * Returns true if another batch may be sent now. Bytes are limited as well as batches, because a
   * single row can be larger than {@link #MAX_BATCH_BYTES}.
   */
  private boolean hasRoom(Batch next) {
    long bytes = next.bytes + uploads.stream().mapToLong(upload -> upload.bytes).sum();
    return uploads.isEmpty() || (uploads.size() < parallel && bytes <= parallel * MAX_BATCH_BYTES);
  }

  private Batch send(Batch full) {
    var byKey =
        full.points.stream()
            .collect(
                Collectors.groupingBy(
                    LoadPoint::shardKey, LinkedHashMap::new, Collectors.toList()));
    for (var points : byKey.values()) {
      var effects = new HashMap<PointId, PointUpdater.Effect>();
      sender.send(
          points.getFirst().shardKey(),
          points,
          part -> {
            updater.write(part, effects);
            full.written.addAll(part);
          },
          (point, reason) -> full.rejected.add(toReject(point, reason)));
    }
    return full;
  }

  /** Returns a row that the server has rejected, or throws if the load cannot go on without it. */
  private Row toReject(LoadPoint point, String reason) {
    var row = point.row().withFault(null, "the server rejected the row: " + reason);
    if (!collectsRejects) {
      throw row.error();
    } else if (serverRejections.incrementAndGet() > MAX_SERVER_REJECTIONS) {
      throw CommandFailure.usage(
          row.error().getMessage(),
          "The server has rejected more than "
              + MAX_SERVER_REJECTIONS
              + " rows. Remove the cause, and run the command again.");
    }
    return row;
  }

  private void awaitOldest() {
    uploads.removeFirst();
    var done = pool.take();
    listener.onDone(done.written, done.rejected);
  }

  @Override
  public void close() {
    pool.close();
  }
}
