package io.sampo.cluster.data.collection.routing;

import io.sampo.storage.digest.ContentHash;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.shard.ShardReadRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Implements read consistency by keeping the results that enough replicas agree on. */
final class ReadConsistencyResolver {
  private ReadConsistencyResolver() {}

  /** Merges the replicas' responses to one request. */
  static <A> A of(ShardReadRequest<A> request, List<A> responses, ReadQuorum need) {
    if (responses.size() == 1) {
      return responses.getFirst();
    }
    return request.respond(
        switch (request) {
          case ShardReadRequest.Retrieve _,
              ShardReadRequest.Scroll _,
              ShardReadRequest.OrderedScrollRead _ ->
              records(as(responses), need);
          case ShardReadRequest.Search _,
              ShardReadRequest.ByExamples _,
              ShardReadRequest.SearchText _,
              ShardReadRequest.EvaluateFormula _,
              ShardReadRequest.LoadContent _,
              ShardReadRequest.Sample _ ->
              hits(as(responses), need);
          case ShardReadRequest.Count _ -> count(as(responses), need);
          case ShardReadRequest.MatchingIds _,
              ShardReadRequest.Facet _,
              ShardReadRequest.ReadPointStates _,
              ShardReadRequest.ComputeDigest _ ->
              responses.getFirst();
        });
  }

  @SuppressWarnings("unchecked") // the request type determines the response type
  private static <T> List<T> as(List<?> responses) {
    return (List<T>) responses;
  }

  private static List<PointRecord> records(List<List<PointRecord>> responses, ReadQuorum need) {
    return items(
        stripUnloaded(
            responses,
            PointRecord::id,
            point -> point.payload() == null && point.vectors() == null,
            point -> new PointRecord(point.id(), null, null, point.shardKey(), point.orderValue())),
        PointRecord::id,
        ReadConsistencyResolver::same,
        need);
  }

  private static List<ScoredPoint> hits(List<List<ScoredPoint>> responses, ReadQuorum need) {
    return items(
        stripUnloaded(
            responses,
            ScoredPoint::id,
            hit -> hit.payload() == null && hit.vectors() == null,
            ScoredPoint::bare),
        ScoredPoint::id,
        ReadConsistencyResolver::same,
        need);
  }

  /**
   * Makes replica responses comparable. If any replica omitted a point's payload and vectors
   * because of the response byte limit, removes them from all responses. Otherwise the omission
   * would count as a mismatch. The removed data is compared later, when it is loaded.
   */
  private static <T> List<List<T>> stripUnloaded(
      List<List<T>> responses,
      Function<T, PointId> id,
      Predicate<T> isBare,
      UnaryOperator<T> strip) {
    var unloaded = new HashSet<PointId>();
    responses.forEach(response -> response.stream().filter(isBare).map(id).forEach(unloaded::add));
    return responses.stream()
        .map(
            reply ->
                reply.stream()
                    .map(item -> unloaded.contains(id.apply(item)) ? strip.apply(item) : item)
                    .toList())
        .toList();
  }

  private static long count(List<Long> responses, ReadQuorum need) {
    var sorted = responses.stream().sorted().toList();
    return need.majority() ? sorted.get(sorted.size() / 2) : sorted.getFirst();
  }

  private static <T> List<T> items(
      List<List<T>> responses, Function<T, PointId> id, BiPredicate<T, T> same, ReadQuorum need) {
    var byId = new HashMap<PointId, List<T>>();
    responses.forEach(
        response ->
            response.forEach(
                item -> byId.computeIfAbsent(id.apply(item), _ -> new ArrayList<>()).add(item)));
    int threshold = need.threshold(responses.size());
    var kept = new HashMap<PointId, T>();
    byId.forEach(
        (point, items) ->
            items.stream()
                .filter(item -> items.stream().filter(o -> same.test(item, o)).count() >= threshold)
                .findFirst()
                .ifPresent(item -> kept.put(point, item)));
    return order(responses, id, kept.keySet()).stream()
        .map(kept::get)
        .filter(Objects::nonNull)
        .toList();
  }

  private static <T> List<PointId> order(
      List<List<T>> responses, Function<T, PointId> id, Set<PointId> kept) {
    var first = responses.getFirst().stream().map(id).toList();
    if (first.size() == kept.size() && kept.containsAll(first)) {
      return first;
    }
    List<Deque<PointId>> left = new ArrayList<>();
    for (var response : responses) {
      left.add(new ArrayDeque<>(response.stream().map(id).filter(kept::contains).toList()));
    }
    var ordered = new ArrayList<PointId>();
    var done = new HashSet<PointId>();
    while (left.stream().anyMatch(queue -> !queue.isEmpty())) {
      var heads = new HashMap<PointId, Integer>();
      left.stream()
          .filter(queue -> !queue.isEmpty())
          .forEach(queue -> heads.merge(queue.getFirst(), 1, Integer::sum));
      var next = heads.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow().getKey();
      if (done.add(next)) {
        ordered.add(next);
      }
      left.forEach(queue -> queue.remove(next));
    }
    return ordered;
  }

  private static boolean same(PointRecord one, PointRecord other) {
    return Objects.equals(one.orderValue(), other.orderValue())
        && samePayload(one.payload(), other.payload())
        && sameVectors(one.vectors(), other.vectors());
  }

  private static boolean same(ScoredPoint one, ScoredPoint other) {
    return one.score() == other.score()
        && Objects.equals(one.orderValue(), other.orderValue())
        && samePayload(one.payload(), other.payload())
        && sameVectors(one.vectors(), other.vectors());
  }

  private static boolean samePayload(@Nullable Payload one, @Nullable Payload other) {
    var left = one == null ? Payload.EMPTY : one;
    var right = other == null ? Payload.EMPTY : other;
    return left.equals(right) || ContentHash.payload(left) == ContentHash.payload(right);
  }

  private static boolean sameVectors(
      @Nullable Map<String, VectorValue> one, @Nullable Map<String, VectorValue> other) {
    var left = one == null ? Map.<String, VectorValue>of() : one;
    var right = other == null ? Map.<String, VectorValue>of() : other;
    return left.equals(right);
  }
}
