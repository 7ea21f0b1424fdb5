package io.sampo.storage.engine;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.optimizer.MergeTask;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.VectorIndexPolicy;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.shard.LinkLender;
import io.sampo.storage.shard.LinkLender.Inquiry;
import io.sampo.storage.shard.LinkLender.Offer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Holds a due graph build back while the replica that builds first is linking the same points. It
 * is step 1 of {@link LinkBorrower}. Never blocks, and requires the shard's lock.
 */
final class LinkWait {
  private static final Duration POLL = Duration.ofMillis(200);

  private final LinkLender.Finder lenders;
  private @Nullable Waiting waiting;

  /** A merge, with the inquiry about the {@code rows} that it has to link. */
  private record Plan(MergeTask merge, Inquiry inquiry, long rows) {}

  private record Waiting(Instant start, Plan plan, Instant asked, CompletableFuture<Offer> offer) {}

  LinkWait(LinkLender.Finder lenders) {
    this.lenders = lenders;
  }

  boolean isWaiting() {
    return waiting != null;
  }

  /** Returns true if a due merge should wait. The caller must then ask again soon. */
  boolean delays(MergeTask due, List<SegmentView> views, Instant now) {
    boolean builds =
        due.reason() == MergeTask.Reason.INDEX || due.reason() == MergeTask.Reason.SETTINGS;
    var lender = builds ? lenders.find().filter(LinkLender.Choice::buildsFirst).orElse(null) : null;
    if (lender == null) {
      return false;
    }
    var last = waiting;
    if (last == null) {
      return ask(lender.lender(), plan(due, views), now, now);
    }
    var state = last.offer().state();
    if (LinkBorrower.isOver(last.start(), BorrowingRules.maxWait(last.plan().rows()), now)) {
      return false;
    }
    if (state != Future.State.SUCCESS) {
      return state == Future.State.RUNNING;
    }
    var offer = last.offer().resultNow();
    var waited = Duration.between(last.start(), last.asked());
    if (!BorrowingRules.isWorthWaiting(last.plan().inquiry(), offer, waited)) {
      return false;
    }
    if (!LinkBorrower.isOver(last.asked(), POLL, now)) {
      return true;
    }
    // Rows that arrive after the lender has begun are left to the next merge, as they are there.
    var plan = offer.hasBegun() ? Optional.of(last.plan()) : plan(due, views);
    return ask(lender.lender(), plan, last.start(), now);
  }

  private boolean ask(LinkLender lender, Optional<Plan> plan, Instant start, Instant now) {
    waiting =
        plan.map(it ->
                new Waiting(start, it, now, LinkBorrower.send(() -> lender.ask(it.inquiry()))))
            .orElse(null);
    return waiting != null;
  }

  /** Returns the merge to begin for a due one: the one that has waited, if that is still valid. */
  MergeTask begin(MergeTask due, List<SegmentView> views) {
    var last = waiting;
    if (last == null || last.plan().merge().reason() != due.reason()) {
      return due;
    }
    end();
    var planned = last.plan().merge();
    return sources(planned, views).size() == planned.segments().size() ? planned : due;
  }

  /** Forgets the wait, because its merge is no longer due or must start at once. */
  void end() {
    waiting = null;
  }

  private static Optional<Plan> plan(MergeTask merge, List<SegmentView> views) {
    var any = views.getFirst();
    var sources = sources(merge, views);
    try {
      return any.schema().fields().stream()
          .flatMap(field -> plan(merge, sources, any.indexing(), field).stream())
          .findFirst();
    } catch (StorageException | InternalError _) {
      return Optional.empty(); // the merge finds the damage too, and reports it
    }
  }

  private static Optional<Plan> plan(
      MergeTask merge, List<Segment> sources, VectorIndexPolicy indexing, VectorField field) {
    var wanted = LinkBorrower.borrowable(indexing, field);
    if (wanted == null) {
      return Optional.empty();
    }
    var unlinked =
        sources.stream()
            .filter(segment -> segment.layout().slot(field) >= 0)
            .filter(segment -> {
              var graph = segment.vectors(segment.layout().slot(field)).graph();
              return graph == null || !wanted.producesSameLinksAs(graph.settings());
            })
            .toList();
    long rows =
        unlinked.stream().mapToLong(it -> it.vectors(it.layout().slot(field)).count()).sum();
    if (rows < BorrowingRules.MIN_ROWS) {
      return Optional.empty();
    }
    var ids =
        unlinked.stream()
            .flatMap(it -> LinkBorrower.sample(it, it.layout().slot(field), rows).stream())
            .toList();
    return Optional.of(new Plan(merge, LinkBorrower.inquiry(field, wanted, ids, true), rows));
  }

  private static List<Segment> sources(MergeTask merge, List<SegmentView> views) {
    return views.stream()
        .map(SegmentView::segment)
        .filter(segment -> merge.segments().contains(segment.number()))
        .toList();
  }
}
