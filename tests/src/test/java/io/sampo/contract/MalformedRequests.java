package io.sampo.contract;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Ascii;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.sampo.harness.Http;
import io.sampo.harness.Json;
import io.sampo.harness.Rest;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Fuzzes a server with seeded mutations of the oracle requests. Each endpoint gets equal numbers of
 * malformed requests and of requests with one unusual value. Each must be rejected or served as the
 * API specifies, and a collection that receives only malformed requests must not change.
 */
final class MalformedRequests implements Closeable {

  /**
   * The collection that receives malformed requests. Requests with unusual values go to {@code
   * TOY}.
   */
  private static final String KEPT = "kept";

  private static final String TOY = "toy";
  private static final String NEW = "new";
  private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");
  private static final String CREATION = "PUT /collections/{c}";

  /** Error texts of expected rejections, which do not indicate a server bug. */
  private static final String NO_MESSAGE = "failed to decode Protobuf message";

  private static final String NO_INFERENCE = "InferenceService";

  /** Request count and maximum latency of one endpoint. */
  record Stats(String kind, int requests, long slowestMillis) {}

  private final Rest server;
  private final URI url;
  private final GrpcTarget grpc;
  private final long seed;
  private final List<String> faults = new ArrayList<>();

  MalformedRequests(URI rest, int grpcPort, long seed) {
    this.server = Rest.at(rest);
    this.url = rest;
    this.grpc = new GrpcTarget(grpcPort);
    this.seed = seed;
  }

  /** Returns the failures found, each with the request that caused it. */
  List<String> faults() {
    return List.copyOf(faults);
  }

  /**
   * Sends {@code each} requests of each mutation type to every endpoint.
   *
   * @param only substring that selects endpoints by name
   */
  List<Stats> run(int each, String only) throws IOException {
    fill(KEPT);
    fill(TOY);
    var before = state();
    var stats = new ArrayList<Stats>();
    var bodies = bodies();
    bodies.keySet().removeIf(kind -> !kind.contains(only));
    var messages = messages();
    messages.keySet().removeIf(kind -> !kind.contains(only));
    for (var kind : bodies.entrySet()) {
      stats.add(rest(kind.getKey(), kind.getValue(), each));
      var after = state();
      if (!after.equals(before)) {
        faults.add(
            "%s has changed the collection that it must not touch, from %s to %s"
                .formatted(kind.getKey(), before, after));
        before = after;
      }
    }
    for (var kind : messages.entrySet()) {
      stats.add(grpc(kind.getKey(), kind.getValue(), each));
    }
    if (!state().equals(before)) {
      faults.add("gRPC has changed the collection that it must not touch");
    }
    return stats;
  }

  private void fill(String collection) {
    server.call("PUT", "/collections/" + collection, "{'vectors':{'size':4,'distance':'Dot'}}");
    var points =
        "{'points':[{'id':1,'vector':[1,0,0,0],'payload':{'k':'a'}},{'id':2,'vector':[0,1,0,0],'payload':{'k':'b'}}]}";
    server.upsert("/collections/" + collection, points);
  }

  /** Returns the observable state of the collection that must not change. */
  private List<JsonNode> state() {
    return Stream.of("", "/digest", "/aliases")
        .map(server.below("/collections/" + KEPT)::read)
        .toList();
  }

  /** Returns valid request bodies, keyed by method and path template. */
  private static Map<String, List<String>> bodies() {
    var kinds = new TreeMap<String, List<String>>();
    for (var step : OracleFile.stepsOf(OracleFile.REST)) {
      var body = step.body().orElse("").strip();
      var path = step.path().split("\\?", 2)[0];
      if (step.status().equals("200") && body.startsWith("{") && body.length() > 2) {
        kinds.computeIfAbsent(kind(step.method(), path), _ -> new ArrayList<>()).add(body);
      }
    }
    return kinds;
  }

  private static String kind(String method, String path) {
    return method
        + " "
        + path.replaceFirst("^/collections/(?!aliases)[^/]+", "/collections/{c}")
            .replaceFirst("/vectors/(?!delete)[^/]+$", "/vectors/v");
  }

  private Stats rest(String kind, List<String> bodies, int each) throws IOException {
    var random = new Random(seed ^ kind.hashCode());
    var bad = new BrokenBodies(random.nextLong());
    long slowest = 0;
    for (int i = 0; i < 2 * each; i++) {
      boolean broken = i % 2 == 0;
      var body = bodies.get(random.nextInt(bodies.size()));
      var sent = broken ? bad.broken(body) : bad.strange(body);
      var parts = kind.split(" ", 2);
      // A mutated create request must target a collection that does not exist yet.
      var name = broken ? KEPT : kind.equals(CREATION) ? NEW : TOY;
      var path = parts[1].replace("{c}", name);
      long start = System.nanoTime();
      var response = Http.send(url, parts[0], path, JSON, sent);
      slowest = Math.max(slowest, System.nanoTime() - start);
      if (name.equals(NEW) && response.status() == 200) {
        server.delete(path);
      }
      if (!isFine(response, broken)) {
        faults.add(
            "%s %s: %d %s".formatted(kind, shown(sent), response.status(), shown(response.body())));
      }
    }
    return new Stats(kind, 2 * each, TimeUnit.NANOSECONDS.toMillis(slowest));
  }

  private static boolean isFine(Http.Reply response, boolean broken) {
    int status = response.status();
    if (status == 200 || status == 202) {
      return !broken;
    }
    boolean rejected = (status >= 400 && status < 500) || response.text().contains(NO_INFERENCE);
    return rejected && Json.parse(response.text()).at("/status/error").isTextual();
  }

  /** Returns valid gRPC messages, keyed by method. */
  private Map<String, List<byte[]>> messages() {
    var kinds = new TreeMap<String, List<byte[]>>();
    for (var step : OracleFile.stepsOf(OracleFile.GRPC)) {
      var message = grpc.parse(step.service(), step.rpc(), step.request());
      var name = message.getDescriptorForType().findFieldByName("collection_name");
      var bytes = (name == null ? message : message.setField(name, TOY)).build().toByteArray();
      if (bytes.length > 1) {
        kinds.computeIfAbsent(step.service() + "/" + step.rpc(), _ -> new ArrayList<>()).add(bytes);
      }
    }
    return kinds;
  }

  private Stats grpc(String kind, List<byte[]> messages, int each) {
    var random = new Random(seed ^ kind.hashCode());
    long slowest = 0;
    for (int i = 0; i < each; i++) {
      var sent = damaged(messages.get(random.nextInt(messages.size())), random);
      long start = System.nanoTime();
      var status = statusOf(kind, sent);
      slowest = Math.max(slowest, System.nanoTime() - start);
      if (!isFine(status)) {
        faults.add("%s %s: %s".formatted(kind, shown(sent), status));
      }
    }
    return new Stats(kind, each, TimeUnit.NANOSECONDS.toMillis(slowest));
  }

  /** Returns the message truncated or with some bytes replaced. */
  private static byte[] damaged(byte[] message, Random random) {
    if (random.nextInt(3) == 0) {
      return Arrays.copyOf(message, random.nextInt(message.length));
    }
    var other = message.clone();
    for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
      other[random.nextInt(other.length)] = (byte) random.nextInt(256);
    }
    return other;
  }

  private static boolean isFine(Status status) {
    var text = Objects.requireNonNullElse(status.getDescription(), "");
    return switch (status.getCode()) {
      case OK, INVALID_ARGUMENT, NOT_FOUND, ALREADY_EXISTS, UNIMPLEMENTED, FAILED_PRECONDITION ->
          true;
      case INTERNAL -> text.startsWith(NO_MESSAGE) || text.contains(NO_INFERENCE);
      default -> false;
    };
  }

  private Status statusOf(String method, byte[] message) {
    try {
      grpc.send(method, message);
      return Status.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus();
    }
  }

  private static String shown(byte[] sent) {
    return Ascii.truncate(new String(sent, StandardCharsets.ISO_8859_1), 500, "…");
  }

  @Override
  public void close() {
    grpc.close();
  }
}
