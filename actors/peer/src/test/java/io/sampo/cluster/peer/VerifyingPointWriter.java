package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A test client that is the only writer of its points, so it knows their exact state. Each point's
 * value identifies its last write. Not thread-safe.
 */
final class VerifyingPointWriter {
  private static final int IDS = 2_000;
  private static final int GROUPS = 7;
  private static final int MAX_ATTEMPTS = 600;
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final ReadOptions READ = ReadOptions.DEFAULT;

  private final int client;
  private final List<TestNode> peers;
  private final @Nullable ShardKeySelector keys;
  private final SplittableRandom random;
  private final TreeMap<Long, Long> book = new TreeMap<>();
  private long value;

  VerifyingPointWriter(int client, List<TestNode> peers, @Nullable ShardKeySelector keys) {
    this.client = client;
    this.peers = peers;
    this.keys = keys;
    this.random = new SplittableRandom(client);
  }

  private TestNode peer() {
    return peers.get(random.nextInt(peers.size()));
  }

  /** Performs a random write, then checks that a read reflects all writes so far. */
  void step() {
    value++;
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> upsert(some(), UpdateRequest.UpdateMode.UPSERT);
      case 3, 4, 5 -> upsert(some(), UpdateRequest.UpdateMode.INSERT_ONLY);
      case 6 -> upsert(some(), UpdateRequest.UpdateMode.UPDATE_ONLY);
      case 7 -> markGroup();
      case 8 -> delete(some());
      default -> deleteGroup();
    }
    check(random.nextInt(3), peer(), "c");
  }

  /** Performs an unconditional write, retrying until it succeeds. */
  void insist() {
    value++;
    var ids = some();
    boolean deletes = random.nextInt(4) == 0;
    for (int attempt = 1; ; attempt++) {
      try {
        if (deletes) {
          delete(ids);
        } else {
          upsert(ids, UpdateRequest.UpdateMode.UPSERT);
        }
        return;
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof RejectedException) || attempt == MAX_ATTEMPTS) {
          throw e;
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }

  private List<Long> some() {
    return random.longs(40, 0, IDS).distinct().map(id -> client * 1_000_000L + id).boxed().toList();
  }

  private Payload payload(long id) {
    return Payloads.encode(Map.of("client", (long) client, "group", id % GROUPS, "value", value));
  }

  private void upsert(List<Long> ids, UpdateRequest.UpdateMode mode) {
    var points =
        ids.stream()
            .map(id ->
                new Point(
                    PointId.num(id),
                    Map.of("", new VectorValue.Dense(new float[] {id % 1000, 1})),
                    payload(id)))
            .toList();
    update(new UpdateRequest.Upsert(points, mode, null, keys));
    for (var id : ids) {
      switch (mode) {
        case UPSERT -> book.put(id, value);
        case INSERT_ONLY -> book.putIfAbsent(id, value);
        case UPDATE_ONLY -> book.computeIfPresent(id, (_, _) -> value);
      }
    }
  }

  private Filter group(int group) {
    return Filter.must(is("client", client), is("group", group));
  }

  private static Condition is(String key, long number) {
    return Condition.Field.match(key, new Condition.Match.Int(number));
  }

  private void markGroup() {
    int group = random.nextInt(GROUPS);
    update(
        new UpdateRequest.SetPayload(
            Payloads.encode(Map.of("value", value)),
            new PointSelector.Matching(group(group)),
            null,
            keys));
    book.replaceAll((id, before) -> id % GROUPS == group ? value : before);
  }

  private void delete(List<Long> ids) {
    update(
        new UpdateRequest.Delete(
            new PointSelector.Ids(ids.stream().map(PointId::num).toList()), keys));
    ids.forEach(book::remove);
  }

  private void deleteGroup() {
    int group = random.nextInt(GROUPS);
    update(new UpdateRequest.Delete(new PointSelector.Matching(group(group)), keys));
    book.keySet().removeIf(id -> id % GROUPS == group);
  }

  private void update(UpdateRequest request) {
    get(peer().node().points().update("c", request, UpdateFixtures.WAIT));
  }

  /** Checks the points with every kind of read on every peer. */
  void checkAll() {
    checkAll("c");
  }

  /** Checks that a copy of the collection has this client's points. */
  void checkAll(String collection) {
    for (var peer : peers) {
      IntStream.range(0, 3).forEach(kind -> check(kind, peer, collection));
    }
  }

  private void check(int kind, TestNode peer, String collection) {
    var points = peer.node().points();
    var own = Filter.must(is("client", client));
    switch (kind) {
      case 0 ->
          assertThat(get(points.read(collection, new PointRead.Count(own, true, keys), READ)))
              .as("count of client %d at peer %s", client, peer.id())
              .isEqualTo(book.size());
      case 1 -> {
        var scroll =
            new PointRead.Scroll(
                null, 2 * IDS, own, PayloadSelector.ALL, VectorSelector.NONE, null, keys);
        var found =
            get(points.read(collection, scroll, READ)).points().stream()
                .collect(
                    Collectors.toMap(point -> number(point.id()), point -> value(point.payload())));
        assertThat(found).as("scroll of client %d at %s", client, peer.id()).isEqualTo(book);
      }
      default -> {
        var found =
            get(points.read(collection, nearest(own), READ)).stream()
                .map(hit -> number(hit.id()))
                .sorted()
                .toList();
        assertThat(found)
            .as("search of client %d at %s", client, peer.id())
            .isEqualTo(List.copyOf(book.keySet()));
      }
    }
  }

  private QueryRequest nearest(Filter own) {
    return new QueryRequest(
        List.of(),
        new Query.Nearest(new VectorInput.Raw(new VectorValue.Dense(new float[] {7, 1})), null),
        "",
        own,
        new SearchParams(null, true, false, null, null, null),
        null,
        2 * IDS,
        0,
        PayloadSelector.NONE,
        VectorSelector.NONE,
        null,
        keys,
        false);
  }

  private static long number(PointId id) {
    return ((PointId.Num) id).value();
  }

  private static long value(@Nullable Payload payload) {
    return (long)
        Objects.requireNonNull(
            Payloads.decode(Objects.requireNonNull(payload)).get("value"), "a point has a value");
  }
}
