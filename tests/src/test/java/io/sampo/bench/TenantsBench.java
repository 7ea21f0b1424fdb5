package io.sampo.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.contract.RawHttpClient;
import io.sampo.contract.SampoProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * {@code ./dev bench tenants collections|keys [COUNT]}: one node with a heap of 512 MB and 50,000
 * tenants of 100 points with a text index. {@code ./dev bench tenants reopen}: the first search of
 * a closed shard.
 */
final class TenantsBench {
  private static final int POINTS = 100;
  private static final int DIMENSIONS = 16;
  private static final Duration IDLE_SAMPLE = Duration.ofSeconds(50);

  /** The time until the compiler has finished, and periodic garbage collections have paused. */
  private static final Duration SETTLING = Duration.ofSeconds(150);

  private static final String INDEX = "{\"field_name\":\"text\",\"field_schema\":\"text\"}";

  private final SampoProcess server;
  private final RawHttpClient http;
  private final SplittableRandom random = new SplittableRandom(1);

  /** The resources of a node without requests. */
  private record Footprint(
      long heapBytes,
      long files,
      long mappings,
      double cpuPercent,
      double restartSeconds,
      double restartCpuSeconds) {
    @Override
    public String toString() {
      return "heap %.1f MB, %d files, %d mappings, idle CPU %.2f %%, restart %.2f s (%.2f s of CPU)"
          .formatted(
              heapBytes / 1e6, files, mappings, cpuPercent, restartSeconds, restartCpuSeconds);
    }
  }

  private TenantsBench(SampoProcess server, RawHttpClient http) {
    this.server = server;
    this.http = http;
  }

  static void run(Path folder, List<String> arguments) throws IOException {
    var part = arguments.isEmpty() ? "collections" : arguments.getFirst();
    var environment = new HashMap<>(SampoProcess.PRODUCTION);
    environment.put("SAMPO_JAVA_OPTS", "-Xmx512m");
    environment.put("QDRANT__STORAGE__RESIDENCY__IDLE_SEC", part.equals("reopen") ? "1" : "5");
    if (part.equals("keys")) { // shard keys need cluster mode
      int port = FreePortAllocator.next();
      environment.put("QDRANT__CLUSTER__ENABLED", "true");
      environment.put("QDRANT__CLUSTER__P2P__PORT", Integer.toString(port));
      environment.put(
          "QDRANT__CLUSTER__P2P__CONTROL_PORT", Integer.toString(FreePortAllocator.next()));
      environment.put("QDRANT_URI", "http://127.0.0.1:" + port);
    }
    try (var server = SampoProcess.start(folder, environment);
        var http = new RawHttpClient(server.url())) {
      var bench = new TenantsBench(server, http);
      if (part.equals("reopen")) {
        bench.reopen();
      } else {
        bench.fill(
            part.equals("keys"),
            arguments.size() > 1 ? Integer.parseInt(arguments.get(1)) : 50_000);
      }
    }
    System.out.println("files in " + folder);
  }

  private void fill(boolean asKeys, int count) throws IOException {
    var empty = measure();
    System.out.println("empty: " + empty);
    if (asKeys) {
      create("c", DIMENSIONS, ",\"sharding_method\":\"custom\"");
      send("PUT", "/collections/c/index?wait=true", INDEX);
    }
    int batch = Math.clamp(count / 5, 1, 1_000);
    for (int first = 0; first < count; first += batch) {
      var cpu = server.cpuTime();
      long began = System.nanoTime();
      for (int tenant = first; tenant < first + batch; tenant++) {
        addTenant(asKeys, "t" + tenant);
      }
      System.out.printf(
          "up to %d: %.1f ms of CPU and %.1f ms per tenant%n",
          first + batch,
          server.cpuTime().minus(cpu).toNanos() / 1e6 / batch,
          (System.nanoTime() - began) / 1e6 / batch);
    }
    var full = measure();
    System.out.printf(
        "full: %s; %d bytes of heap per tenant%n",
        full, (full.heapBytes - empty.heapBytes) / count);
    for (int tenant = 0; tenant < count; tenant++) {
      var filter =
          "\"filter\":{\"must\":[{\"key\":\"text\",\"match\":{\"text\":\"t%d\"}}]}"
              .formatted(tenant);
      var counted =
          send(
              "POST",
              "/collections/%s/points/count".formatted(asKeys ? "c" : "t" + tenant),
              "{" + (asKeys ? key("t" + tenant) : "") + filter + "}");
      if (!counted.contains("\"count\":" + POINTS)) {
        throw new IllegalStateException("tenant " + tenant + " has " + counted);
      }
    }
    System.out.printf("all %d tenants are served after the restart%n", count);
  }

  private static String key(String tenant) {
    return "\"shard_key\":\"" + tenant + "\",";
  }

  private void addTenant(boolean asKey, String tenant) throws IOException {
    if (asKey) {
      send("PUT", "/collections/c/shards", "{\"shard_key\":\"" + tenant + "\"}");
    } else {
      create(tenant, DIMENSIONS, "");
      send("PUT", "/collections/" + tenant + "/index?wait=true", INDEX);
    }
    upsert(asKey ? "c" : tenant, asKey ? key(tenant) : "", 0, DIMENSIONS, tenant);
  }

  private void create(String collection, int dimensions, String more) throws IOException {
    send(
        "PUT",
        "/collections/" + collection,
        "{\"vectors\":{\"size\":%d,\"distance\":\"Dot\"}%s}".formatted(dimensions, more));
  }

  private void upsert(String collection, String key, int firstId, int dimensions, String word)
      throws IOException {
    var points =
        IntStream.range(firstId, firstId + POINTS)
            .mapToObj(
                id ->
                    "{\"id\":"
                        + id
                        + ",\"vector\":"
                        + vector(dimensions)
                        + ",\"payload\":{\"text\":\""
                        + word
                        + " word"
                        + random.nextInt(200)
                        + "\"}}")
            .collect(Collectors.joining(","));
    send(
        "PUT",
        "/collections/" + collection + "/points?wait=true",
        "{" + key + "\"points\":[" + points + "]}");
  }

  private String vector(int dimensions) {
    return Arrays.toString(random.ints(dimensions, -99, 100).toArray());
  }

  /** Compares searches right after an opening with those that follow. */
  private void reopen() throws IOException {
    create("c", 384, "");
    for (int first = 0; first < 10_000; first += POINTS) {
      upsert("c", "", first, 384, "some");
    }
    for (int i = 0; i < 5_000; i++) {
      search(new Latencies());
    }
    var closed = new Latencies();
    var open = new Latencies();
    for (int round = 0; round < 30; round++) {
      awaitClosed();
      search(closed);
      for (int i = 0; i < 20; i++) {
        search(open);
      }
    }
    System.out.printf(
        "closed: %s%nopen: %s%nratio of the medians: %.1f%n",
        closed.summary(), open.summary(), closed.medianMillis() / open.medianMillis());
  }

  private void search(Latencies into) throws IOException {
    var query = "{\"query\":" + vector(384) + ",\"limit\":10}";
    long began = System.nanoTime();
    send("POST", "/collections/c/points/query", query);
    into.add(System.nanoTime() - began);
  }

  private Footprint measure() throws IOException {
    awaitClosed();
    long heap = usedHeap();
    Waits.sleep(SETTLING);
    var cpu = server.cpuTime();
    Waits.sleep(IDLE_SAMPLE);
    double percent = 100.0 * server.cpuTime().minus(cpu).toNanos() / IDLE_SAMPLE.toNanos();
    long files;
    try (var descriptors = Files.list(proc("fd"))) {
      files = descriptors.count();
    }
    long mappings = Files.readAllLines(proc("maps")).size();
    server.stop();
    http.close();
    long began = System.nanoTime();
    server.start();
    return new Footprint(
        heap,
        files,
        mappings,
        percent,
        (System.nanoTime() - began) / 1e9,
        server.cpuTime().toMillis() / 1e3);
  }

  private Path proc(String name) {
    return Path.of("/proc/" + server.pid(), name);
  }

  private void awaitClosed() throws IOException {
    var shards = server.folder().resolve("storage/collections").toString();
    while (Files.readString(proc("maps")).contains(shards)) {
      Waits.sleep(Duration.ofMillis(200));
    }
    Waits.sleep(Duration.ofMillis(200));
  }

  /** Returns the bytes of live objects, and prints the classes that take the most. */
  private long usedHeap() throws IOException {
    var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    var process =
        new ProcessBuilder(jcmd, Long.toString(server.pid()), "GC.class_histogram").start();
    try (var output = process.inputReader(UTF_8)) {
      var lines = output.lines().toList();
      lines.stream().limit(Integer.getInteger("bench.classes", 0)).forEach(System.out::println);
      return Long.parseLong(List.of(lines.getLast().split(" +")).getLast());
    }
  }

  private String send(String method, String target, String body) throws IOException {
    var response = http.send(method, target, Optional.of(body));
    if (response.status() != 200) {
      throw new IllegalStateException(target + ": " + response.text());
    }
    return response.text();
  }
}
