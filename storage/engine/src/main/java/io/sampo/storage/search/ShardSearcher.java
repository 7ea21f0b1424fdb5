package io.sampo.storage.search;

import io.sampo.storage.digest.Digest;
import io.sampo.storage.digest.DigestBuilder;
import io.sampo.storage.filter.FilterAccess;
import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.io.Hold;
import io.sampo.storage.io.Unmapper;
import io.sampo.storage.memory.AllocationTracker;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.NoOpHardwareUsageCounter;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.scheduling.ReadPool;
import io.sampo.storage.scheduling.ReadTask;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.ExpiredRows;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.field.VectorSchema;
import io.sampo.storage.segment.write.PointConflictResolver;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.RecallProbe;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardRecommendRequest;
import io.sampo.storage.shard.ShardShare;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import io.sampo.storage.shard.WriteVisibilityWatermark;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An immutable read view of a shard as of one operation. Appends and deletions carry operation
 * numbers, so later writes do not affect it.
 *
 * @param operation the last operation included
 * @param segments the point segments, oldest first
 * @param seen the same segments without the rows that are hidden until indexed
 * @param deferred number of points whose latest version is hidden from clients
 * @param tombstones the tombstone segments, which point reads ignore
 * @param usage meters the bytes read
 * @param recovery deals with the damage that reads find
 * @param generation keeps the files of the segments mapped
 * @param expiry the points that {@link #read} and {@link #readSync} hide, or {@code null}
 */
public record ShardSearcher(
    long operation,
    VectorSchema schema,
    List<SegmentView> segments,
    List<SegmentView> seen,
    long deferred,
    List<SegmentView> tombstones,
    EngineSettings settings,
    ShardIoUsageMeter usage,
    ReadRecovery recovery,
    Unmapper.Generation generation,
    @Nullable ExpiryCutoff expiry)
    implements LocalShardReader {
  /** Heap bytes per collected point id: the object plus the references to it. */
  private static final int BYTES_PER_LISTED_ID = 40;

  /** An approximate count tests a segment's candidates if there are at most this many. */
  private static final int MAX_TESTED_FOR_ESTIMATE = 4_096;

  private static final String REPLICA_STEP = "replica";

  public ShardSearcher {
    segments = List.copyOf(segments);
    seen = List.copyOf(seen);
    tombstones = List.copyOf(tombstones);
  }

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline given) {
    var step = given.profile().begin(REPLICA_STEP);
    var deadline = given.within(step);
    return switch (request) {
      case ShardReadRequest.SingleThreaded<A> direct -> submit(direct, deadline);
      case ShardReadRequest.Search search ->
          step.endThen(charged(deadline).search(search, deadline), request::respond);
      case ShardReadRequest.ByExamples(var search) ->
          step.endThen(charged(deadline).search(search, deadline), request::respond);
    };
  }

  @Override
  public <A> A readSync(ShardReadRequest.SingleThreaded<A> request, Deadline deadline) {
    return run(request, deadline.within(deadline.profile().begin(REPLICA_STEP)));
  }

  private <A> CompletionStage<A> submit(
      ShardReadRequest.SingleThreaded<A> request, Deadline deadline) {
    var response = new CompletableFuture<A>();
    var kind =
        request instanceof ShardReadRequest.LoadContent
            ? ReadTask.Kind.CONTENT
            : ReadTask.Kind.READ;
    return response.completeAsync(
        () -> run(request, deadline),
        work ->
            deadline.submit(
                settings.search(),
                kind,
                work,
                error -> {
                  deadline.profile().end(error);
                  response.completeExceptionally(error);
                }));
  }

  /** Runs a read on this thread, and ends the deadline's step. */
  private <A> A run(ShardReadRequest.SingleThreaded<A> request, Deadline deadline) {
    var step = deadline.profile();
    step.dequeue();
    settings.cache().poll();
    long startNanos = ReadPool.workNanos();
    try {
      deadline.check();
      var view = recovery.run(() -> charged(deadline).viewFor(request, deadline));
      var response = recovery.run(() -> view.respond(request, deadline));
      step.set(ProfileDetail.WORK_NANOS, ReadPool.workNanos() - startNanos);
      if (step.level() == ProfileStep.Level.EXPLAINED) {
        request
            .scanned()
            .ifPresent(filter -> SegmentReport.describeRows(view.seen, filter, deadline));
      }
      step.end(null);
      return response;
    } catch (RuntimeException e) {
      step.set(ProfileDetail.WORK_NANOS, ReadPool.workNanos() - startNanos).end(e);
      throw e;
    }
  }

  @Override
  public @Nullable Hold tryEnter() {
    return generation.tryEnter();
  }

  @Override
  public @Nullable Hold tryKeep() {
    return generation.tryKeep();
  }

  @Override
  public Optional<JsonPath> expiryField() {
    return Optional.ofNullable(expiry).map(ExpiryCutoff::field);
  }

  /** Returns the searcher whose segments hold only the rows that the request may see. */
  private ShardSearcher viewFor(ShardReadRequest<?> request, Deadline deadline) {
    if (expiry == null
        || request instanceof ShardReadRequest.ReadPointStates
        || request instanceof ShardReadRequest.ComputeDigest) {
      return this;
    }
    var views =
        unexpired(request instanceof ShardReadRequest.MatchingIds ? segments : seen, deadline);
    return copy(views, views, 0, usage, null);
  }

  private List<SegmentView> unexpired(List<SegmentView> views, Deadline deadline) {
    if (expiry == null) {
      return views;
    }
    return views.stream().map(view -> view.withoutExpired(expiry, deadline)).toList();
  }

  @Override
  public ShardSearcher withoutExpired(ExpiryCutoff cutoff) {
    return copy(segments, seen, deferred, usage, cutoff);
  }

  private ShardSearcher copy(
      List<SegmentView> segments,
      List<SegmentView> seen,
      long deferred,
      ShardIoUsageMeter usage,
      @Nullable ExpiryCutoff expiry) {
    return new ShardSearcher(
        operation,
        schema,
        segments,
        seen,
        deferred,
        tombstones,
        settings,
        usage,
        recovery,
        generation,
        expiry);
  }

  @Override
  public List<ReplicatedPoint> tombstonesOfExpired(
      ExpiryCutoff cutoff, int limit, Deadline deadline) {
    return recovery.run(() -> findExpired(cutoff, limit, deadline));
  }

  private List<ReplicatedPoint> findExpired(ExpiryCutoff cutoff, int limit, Deadline deadline) {
    var found = new ArrayList<ReplicatedPoint>();
    try (var tally = usage.tally()) {
      for (var view : segments) {
        var rows = view.findExpired(cutoff, ExpiredRows.Use.DELETION, deadline).getIntIterator();
        while (found.size() < limit && rows.hasNext()) {
          int row = rows.next();
          view.segment().rows().verify(row);
          var latest = PointConflictResolver.stamps(view.payloads(), row, schema, tally).latest();
          found.add(
              ReplicatedPoint.of(view.id(row), PointWriteTimestamps.deleted(latest.successor())));
        }
      }
      return found;
    }
  }

  @Override
  public Optional<RecallProbe> recallProbe(String vector) {
    return Optional.ofNullable(schema.find(vector))
        .map(field -> new SegmentRecallProbe(field, seen, this::unexpired));
  }

  private ShardSearcher charged(Deadline deadline) {
    var account = deadline.usage();
    return account == null ? this : copy(segments, seen, deferred, usage.charging(account), expiry);
  }

  private <A> A respond(ShardReadRequest.SingleThreaded<A> request, Deadline deadline) {
    return request.respond(
        switch (request) {
          case ShardReadRequest.Retrieve(var ids, var payload, var vectors) ->
              retrieve(ids, payload, vectors, deadline);
          case ShardReadRequest.Scroll(var from, var limit, var filter, var payload, var vectors) ->
              scroll(from, limit, filter, payload, vectors, deadline);
          case ShardReadRequest.OrderedScrollRead(
                  var order,
                  var limit,
                  var filter,
                  var payload,
                  var vectors) ->
              ordered(order, limit, filter, payload, vectors, deadline);
          case ShardReadRequest.Sample sample ->
              metered(tally -> new RandomPointSampler(sample, seen, deadline, tally).run());
          case ShardReadRequest.SearchText(var search) ->
              metered(tally -> new Bm25Search(seen, search, deadline, tally).run());
          case ShardReadRequest.EvaluateFormula evaluate ->
              metered(tally -> new FormulaRescorer(evaluate, tally).of(seen, deadline));
          case ShardReadRequest.Facet facet ->
              metered(tally -> new FacetCounter(facet, deadline, tally).count(seen));
          case ShardReadRequest.Count(var filter, var exact) -> count(filter, exact, deadline);
          case ShardReadRequest.MatchingIds(var filter) -> resolve(filter, deadline);
          case ShardReadRequest.ReadPointStates(var after, var limit, var among) ->
              states(after, limit, among, deadline);
          case ShardReadRequest.ComputeDigest() -> digest(deadline);
          case ShardReadRequest.LoadContent(var hits, var payload, var vectors) ->
              complete(hits, payload, vectors, deadline);
        });
  }

  @Override
  public ShardSearcher stored() {
    return deferred == 0 ? this : copy(segments, segments, 0, usage, expiry);
  }

  @Override
  public WriteVisibilityWatermark visibility() {
    long visible = operation;
    for (int i = 0; i < seen.size(); i++) {
      var view = seen.get(i);
      if (view.bound() < segments.get(i).bound()) {
        visible = Math.min(visible, view.segment().rows().operation(view.bound()) - 1);
      }
    }
    return new WriteVisibilityWatermark(operation, visible);
  }

  private CompletionStage<List<ScoredPoint>> search(
      ShardReadRequest.Search search, Deadline deadline) {
    var hits = search(search.search(), deadline);
    return search.isBare()
        ? hits
        : hits.thenApply(found ->
            recovery.run(() -> complete(found, search.payload(), search.vectors(), deadline)));
  }

  /** Returns the number of points visible to clients. */
  public long pointCount() {
    return seen.stream().mapToLong(SegmentView::live).sum();
  }

  public List<PointRecord> retrieve(
      Collection<PointId> ids, PayloadSelector payload, VectorSelector vectors, Deadline deadline) {
    try (var tally = usage.tally()) {
      var reader = new PointReader(schema, payload, vectors, deadline, tally);
      var records = new ArrayList<PointRecord>(ids.size());
      for (var id : new LinkedHashSet<>(ids)) {
        deadline.check();
        for (var view : seen.reversed()) {
          var row = view.find(id);
          if (row >= 0) {
            records.add(reader.record(view, row, null));
            break;
          }
        }
      }
      return records;
    }
  }

  public List<PointRecord> scroll(
      @Nullable PointId from,
      int limit,
      Filter filter,
      PayloadSelector payload,
      VectorSelector vectors,
      Deadline deadline) {
    try (var tally = usage.tally()) {
      var reader = new PointReader(schema, payload, vectors, deadline, tally);
      var records = new ArrayList<PointRecord>();
      var scroll = new SegmentScroll(seen, filter, from, limit, deadline, tally);
      while (records.size() < limit
          && scroll.next((view, row) -> records.add(reader.record(view, row, null)))) {
        deadline.check();
      }
      return records;
    }
  }

  public List<PointRecord> ordered(
      OrderBy order,
      int limit,
      Filter filter,
      PayloadSelector payload,
      VectorSelector vectors,
      Deadline deadline) {
    try (var tally = usage.tally()) {
      var reader = new PointReader(schema, payload, vectors, deadline, tally);
      return new OrderedScroll(seen, order, filter, limit, deadline, tally).read(reader);
    }
  }

  private <T> T metered(Function<UsageCounter, T> read) {
    try (var tally = usage.tally()) {
      return read.apply(tally);
    }
  }

  public long count(Filter filter, boolean exact, Deadline deadline) {
    try (var tally = usage.tally()) {
      long count = 0;
      for (var view : seen) {
        var plan = FilterPlan.of(filter, view, deadline);
        if (plan.matchesAll()) {
          count += view.live();
        } else if (exact || hasFewCandidates(plan)) {
          count += new FilterMatchingRows(view, plan, tally).toBitmap(deadline).getCardinality();
        } else {
          var matches =
              plan.candidates() == null || plan.exact()
                  ? plan
                  : FilterPlan.of(filter, view, FilterAccess.INDEX_ONLY, deadline);
          count += Math.clamp(matches.estimate().expected(), 0, view.live());
        }
      }
      return count;
    }
  }

  private static boolean hasFewCandidates(FilterPlan plan) {
    return plan.candidates() != null && plan.estimate().max() <= MAX_TESTED_FOR_ESTIMATE;
  }

  public List<PointId> resolve(Filter filter, Deadline deadline) {
    var ids = new ArrayList<PointId>();
    var meter = new AllocationTracker(deadline.memory());
    try (var tally = usage.tally()) {
      for (var view : segments) {
        new FilterMatchingRows(view, FilterPlan.of(filter, view, deadline), tally)
            .forEach(
                deadline,
                row -> {
                  meter.charge(BYTES_PER_LISTED_ID);
                  ids.add(view.verifiedId(row));
                });
      }
    }
    ids.sort(null);
    return ids;
  }

  public List<ReplicatedPoint> states(@Nullable PointId after, int limit, Deadline deadline) {
    return states(after, limit, Filter.ALL, deadline);
  }

  private List<ReplicatedPoint> states(
      @Nullable PointId after, int limit, Filter among, Deadline deadline) {
    var all = new ArrayList<>(segments);
    all.addAll(tombstones);
    var states = new ArrayList<ReplicatedPoint>();

    boolean isStampsOnly = deadline.maxContentBytes() == 0;
    // The scroll starts at `after`, which is skipped, so read one extra row.
    var rows = after == null ? limit : limit + 1;
    try (var tally = usage.tally()) {
      var scroll = new SegmentScroll(all, among, after, rows, deadline, tally);
      while (states.size() < limit
          && scroll.next((view, row) -> {
            view.segment().rows().verify(row);
            if (after == null || view.segment().rows().compareId(row, after) > 0) {
              states.add(
                  isStampsOnly
                      ? ReplicatedPoint.of(
                          view.id(row),
                          PointConflictResolver.stamps(view.payloads(), row, schema, tally))
                      : PointConflictResolver.read(view.payloads(), row, schema, tally));
            }
          })) {
        deadline.check();
      }
      return states;
    }
  }

  public Digest digest(Deadline deadline) {
    var builder = new DigestBuilder();
    try (var tally = usage.tally()) {
      for (var view : segments) {
        new FilterMatchingRows(view, FilterPlan.of(Filter.ALL, view, deadline), tally)
            .forEach(
                deadline,
                row -> {
                  var segment = view.segment();
                  builder.add(
                      view.verifiedId(row),
                      view.payload(row, tally),
                      PointConflictResolver.vectors(segment, row, schema, tally));
                });
      }
    }
    return builder.digest();
  }

  public CompletionStage<List<ScoredPoint>> search(
      ShardVectorSearchRequest search, Deadline deadline) {
    return search(
        search.using(), search.share(), field -> NearestQuery.of(field, search, deadline));
  }

  private CompletionStage<List<ScoredPoint>> search(
      ShardRecommendRequest search, Deadline deadline) {
    return search(search.using(), null, field -> RecommendTopKQuery.of(field, search, deadline));
  }

  private CompletionStage<List<ScoredPoint>> search(
      String using, @Nullable ShardShare share, Function<VectorField, TopKQuery> query) {
    return recovery.follow(start(using, share, query), () -> start(using, null, query));
  }

  private CompletionStage<List<ScoredPoint>> start(
      String using, @Nullable ShardShare share, Function<VectorField, TopKQuery> query) {
    try {
      var field = schema.require(using);
      var topK = query.apply(field);
      if (topK.deadline().usage() != NoOpHardwareUsageCounter.INSTANCE) { // a client's search
        seen.forEach(view -> view.segment().cache().countSearch());
      }
      settings.cache().poll();
      var search = new ParallelTopKSearch(() -> unexpired(seen, topK.deadline()), topK, usage);
      return share != null && JointSearch.accepts(share, pointCount())
          ? JointSearch.submit(search, share, settings.search(), settings.searchParallelism())
          : search.run(settings.search(), settings.searchParallelism());
    } catch (RejectedException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  public List<ScoredPoint> complete(
      List<ScoredPoint> hits, PayloadSelector payload, VectorSelector vectors, Deadline deadline) {
    try (var tally = usage.tally()) {
      var reader = new PointReader(schema, payload, vectors, deadline, tally);
      var completed = new ArrayList<ScoredPoint>(hits.size());
      for (var hit : hits) {
        for (var view : seen.reversed()) {
          var row = view.find(hit.id());
          if (row >= 0) {
            completed.add(reader.complete(hit, view, row));
            break;
          }
        }
      }
      return completed;
    }
  }
}
