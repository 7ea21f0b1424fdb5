package io.sampo.storage.engine;

import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.GraphSettings;
import io.sampo.storage.model.PointId;
import io.sampo.storage.search.ReadRecovery;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.shard.LinkLender;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lends the links of this shard's graphs to a {@link LinkBorrower}. It works on the caller's
 * thread, and keeps nothing between two calls.
 */
record LocalLinkLender(ShardState state, ShardOptimizer optimizer, ReadRecovery recovery)
    implements LinkLender {

  @Override
  public CompletableFuture<Offer> ask(Inquiry inquiry) {
    var ids = inquiry.ids().stream().map(LocalLinkLender::parseId).toList();
    var offer = recovery.run(() -> state.read(view -> offer(view, inquiry, ids)));
    if (inquiry.waits() && BorrowingRules.isPending(inquiry, offer)) {
      state.runBetweenOperations(optimizer::startIndexing);
    }
    return CompletableFuture.completedFuture(offer);
  }

  private Offer offer(ShardSearcher shard, Inquiry inquiry, List<PointId> ids) {
    var wanted = new GraphSettings(inquiry.m(), inquiry.ef(), false, 0, 0, inquiry.pointByPoint());
    var field = shard.schema().find(inquiry.vector());
    var best = new Offer(0, 0, 0, 0, 0, false);
    if (field == null || !state.isServing()) {
      return best;
    }
    int pending = 0;
    boolean hasBegun = false;
    for (var view : shard.segments()) {
      var segment = view.segment();
      int found = count(view, inquiry.vector(), ids);
      var graph = provenGraph(view, inquiry.vector());
      var check = segment.indexCheck();
      var configured = view.indexing().graph(field);
      if (graph != null && check != null && wanted.producesSameLinksAs(graph.settings())) {
        if (found > best.linked()) {
          best = new Offer(segment.number(), segment.rowCount(), check.recall(), found, 0, false);
        }
      } else if (configured != null
          && wanted.producesSameLinksAs(configured)
          && optimizer.willMerge()) {
        pending += found;
        hasBegun |= found > 0 && optimizer.isMerging(segment);
      }
    }
    return new Offer(best.segment(), best.rows(), best.recall(), best.linked(), pending, hasBegun);
  }

  private static int count(SegmentView view, String vector, List<PointId> ids) {
    var rows = ids.stream().mapToInt(view::find);
    return (int) rows.filter(row -> row >= 0 && view.hasVector(row, vector)).count();
  }

  private static PointId parseId(String text) {
    return PointId.parseUuid(text).orElseGet(() -> PointId.num(Long.parseUnsignedLong(text)));
  }

  @Override
  public CompletableFuture<byte[]> read(Page page) {
    return CompletableFuture.completedFuture(
        recovery.run(() -> state.read(view -> read(view, page))));
  }

  private static byte[] read(ShardSearcher shard, Page page) {
    var field = shard.schema().find(page.vector());
    for (var view : shard.segments()) {
      var segment = view.segment();
      var graph = segment.number() == page.segment() ? provenGraph(view, page.vector()) : null;
      if (field != null && graph != null && page.first() >= 0 && page.first() < view.bound()) {
        return LinkPages.write(segment, view.slot(field), graph, page.first());
      }
    }
    return new byte[0];
  }

  /** Returns a segment's graph of a vector if it has passed its check. */
  private static @Nullable GraphIndex provenGraph(SegmentView view, String vector) {
    var field = view.schema().find(vector);
    int slot = field == null ? -1 : view.slot(field);
    var graph = slot < 0 ? null : view.segment().vectors(slot).graph();
    var check = view.segment().indexCheck();
    return graph != null && graph.isReliable() && check != null && check.failed() == 0
        ? graph
        : null;
  }
}
