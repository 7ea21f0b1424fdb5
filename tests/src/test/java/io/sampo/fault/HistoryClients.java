package io.sampo.fault;

import io.sampo.fault.RecordedWrite.Kind;
import io.sampo.fault.RecordedWrite.ObservedOutcome;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Clients on all peers that write and read the same few points until stopped, recording each
 * request and its outcome.
 */
final class HistoryClients implements AutoCloseable {
  /** Number of points; ids start at 1. */
  static final int POINTS = 300;

  /** Number of hot points, which receive half of all operations. */
  private static final int HOTTEST = 25;

  private static final int MAX_AT_ONCE = 4;
  private static final int PER_PEER = 2;

  /** Server-side timeout of a write. */
  private static final int SERVER_SECONDS = 5;

  /** Client timeout. The server must respond sooner unless it is paused. */
  private static final Duration LIMIT = Duration.ofSeconds(8);

  private static final Duration PAUSE = Duration.ofMillis(4);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(100);

  private final String collection;
  private final String ordering;
  private final History history;
  private final AtomicLong values = new AtomicLong();
  private final AtomicLong failedReads = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final Map<String, AtomicLong> rejections = new ConcurrentHashMap<>();
  private volatile boolean stopped;

  private HistoryClients(String collection, String ordering, History history) {
    this.collection = collection;
    this.ordering = ordering;
    this.history = history;
  }

  /**
   * Starts the clients.
   *
   * @param ordering the write ordering of all writes, or {@code mixed}
   */
  static HistoryClients start(
      List<Peer> peers, String collection, String ordering, History history, long seed) {
    var clients = new HistoryClients(collection, ordering, history);
    for (int i = 0; i < peers.size() * PER_PEER; i++) {
      var client =
          clients.new Client(peers.get(i % peers.size()), new Random(seed * 1_000_003 + i));
      clients.threads.add(Thread.ofPlatform().name("client-" + i).start(client::run));
    }
    return clients;
  }

  long failedReads() {
    return failedReads.get();
  }

  /** Returns the errors of failed writes, with their counts. */
  Map<String, AtomicLong> rejections() {
    return rejections;
  }

  /** A single client, bound to one peer. */
  private final class Client {
    private final String where;
    private final URI server;
    private final Random random;
    private long seenPoint = 1;
    private long seenNumber = 1;

    Client(Peer peer, Random random) {
      this.where = peer.toString();
      this.server = peer.process().url();
      this.random = random;
    }

    void run() {
      try {
        while (!stopped) {
          boolean well = random.nextInt(10) < 4 ? read() : write();
          Thread.sleep(well ? PAUSE : PAUSE_AFTER_FAILURE);
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      } catch (RuntimeException | Error e) {
        failures.add(e);
      }
    }

    private Set<Long> points() {
      var points = new TreeSet<Long>();
      int count = random.nextInt(1, MAX_AT_ONCE + 1);
      for (int i = 0; i < count; i++) {
        points.add(random.nextInt(random.nextBoolean() ? HOTTEST : POINTS) + 1L);
      }
      return points;
    }

    private boolean read() {
      var points = points();
      long begin = System.nanoTime();
      var response = PointReads.of(server, collection, points, LIMIT);
      long end = System.nanoTime();
      response.ifPresentOrElse(
          found ->
              points.forEach(
                  point -> {
                    var seen = Optional.ofNullable(found.get(point));
                    history.add(new RecordedRead(point, seen, begin, end, false, where));
                    seen.ifPresent(
                        is -> {
                          seenPoint = point;
                          seenNumber = PointField.N.in(seen);
                        });
                  }),
          failedReads::incrementAndGet);
      return response.isPresent();
    }

    private Kind kind() {
      int drawn = random.nextInt(100);
      if (drawn < 45) {
        return Kind.UPSERT;
      }
      if (drawn < 60) {
        return Kind.DELETE;
      }
      if (drawn < 72) {
        return Kind.OVERWRITE;
      }
      if (drawn < 95) {
        return random.nextBoolean() ? Kind.SET_A : Kind.SET_B;
      }
      return Kind.DELETE_IF;
    }

    private boolean write() {
      var kind = kind();
      var points = kind == Kind.DELETE_IF ? Set.of(seenPoint) : points();
      long value = values.incrementAndGet();
      boolean wait = random.nextInt(10) < 8;
      var options = "wait=%s&ordering=%s&timeout=%d".formatted(wait, anOrdering(), SERVER_SECONDS);
      var request = request(kind, points, value);
      long begin = System.nanoTime();
      var response =
          RequestOutcome.to(
              server,
              request.method(),
              "/collections/" + collection + request.path() + "?" + options,
              Optional.of(request.body()),
              LIMIT);
      long end = System.nanoTime();
      history.add(
          new RecordedWrite(
              kind, value, points, begin, end, heard(response), where + " " + options));
      return response.isOk();
    }

    private String anOrdering() {
      if (!ordering.equals("mixed")) {
        return ordering;
      }
      int drawn = random.nextInt(10);
      return drawn < 6 ? "weak" : drawn < 8 ? "medium" : "strong";
    }

    private Request request(Kind kind, Set<Long> points, long value) {
      var ids = points.stream().map(String::valueOf).collect(Collectors.joining(", ", "[", "]"));
      return switch (kind) {
        case UPSERT ->
            new Request(
                "PUT",
                "/points",
                points.stream()
                    .map(
                        point ->
                            "{\"id\": %d, \"vector\": %s, \"payload\": {\"n\": %d}}"
                                .formatted(point, PointReads.vector(value), value))
                    .collect(Collectors.joining(", ", "{\"points\": [", "]}")));
        case OVERWRITE -> new Request("PUT", "/points/payload", payload("o", value, ids));
        case SET_A -> new Request("POST", "/points/payload", payload("a", value, ids));
        case SET_B -> new Request("POST", "/points/payload", payload("b", value, ids));
        case DELETE -> new Request("POST", "/points/delete", "{\"points\": %s}".formatted(ids));
        case DELETE_IF ->
            new Request(
                "POST",
                "/points/delete",
                "{\"filter\": {\"must\": [{\"has_id\": %s}, {\"key\": \"n\", \"match\": {\"value\": %d}}]}}"
                    .formatted(ids, seenNumber));
      };
    }
  }

  private record Request(String method, String path, String body) {}

  private static String payload(String key, long value, String ids) {
    return "{\"payload\": {\"%s\": %d}, \"points\": %s}".formatted(key, value, ids);
  }

  /**
   * Classifies a write's outcome. Only an unsent write is certain not to happen: a write that one
   * replica rejected may have been accepted by another.
   */
  private ObservedOutcome heard(RequestOutcome response) {
    return switch (response) {
      case RequestOutcome.Unsent _ -> ObservedOutcome.UNSENT;
      case RequestOutcome.Lost(var why) -> {
        count(why);
        yield ObservedOutcome.UNKNOWN;
      }
      case RequestOutcome.Responded given when given.status() == 200 ->
          given.result().path("status").asText().equals("completed")
              ? ObservedOutcome.APPLIED
              : ObservedOutcome.LOGGED;
      case RequestOutcome.Responded(int status, var text) -> {
        if (status != 404) {
          count(status + " " + text);
        }
        yield ObservedOutcome.UNKNOWN;
      }
    };
  }

  private void count(String response) {
    var form = response.replaceAll("\"time\":[0-9.e-]+", "").replaceAll("[0-9]{5,}", "N");
    rejections.computeIfAbsent(form, _ -> new AtomicLong()).incrementAndGet();
  }

  /** Returns the most frequent write errors, one per line. */
  String commonRejections() {
    var counted = new HashMap<String, Long>();
    rejections.forEach((form, count) -> counted.put(form, count.get()));
    return counted.entrySet().stream()
        .sorted(Map.Entry.<String, Long>comparingByValue(Comparator.reverseOrder()))
        .limit(8)
        .map(entry -> "  %d x %s".formatted(entry.getValue(), entry.getKey()))
        .collect(Collectors.joining("\n"));
  }

  /** Stops the clients and waits for their current requests. */
  @Override
  public void close() {
    stopped = true;
    for (var thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException(e);
      }
    }
    if (!failures.isEmpty()) {
      throw new IllegalStateException("a client failed", failures.peek());
    }
  }
}
