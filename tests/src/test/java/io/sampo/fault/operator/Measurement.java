package io.sampo.fault.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.sampo.harness.Json;
import io.sampo.harness.Waits;
import io.sampo.harness.Workers;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.ClusterInspector;
import io.sampo.node.cli.admin.RestClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A step that measures what a fault on one peer costs the clients of the others, and how soon their
 * status names it.
 *
 * @param table receives a row below {@link #HEADER}
 */
record Measurement(Injection injection, Consumer<String> table) implements RoundStep {
  static final String HEADER =
      """
      | Fault | Sick peer | Read, s | Write, s | Linearizable write, s | Named after, s |
      |---|---|---:|---:|---:|---:|\
      """;

  private static final String PLAIN = "/collections/plain";
  private static final String LINEARIZABLE = "/collections/linearizable";

  /** Enough points that a write reaches every shard. */
  private static final String POINTS =
      Json.points(0, 24, "{'id': %d, 'vector': [1, 2]}"::formatted);

  /** Covers what follows a fault that is named at once, such as an election. */
  private static final Duration MIN_LENGTH = Duration.ofSeconds(8);

  private static final Duration POLL = Duration.ofMillis(250);
  private static final Duration NAMING_LIMIT = Duration.ofMinutes(1);
  private static final ObjectMapper JSON =
      new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);

  @Override
  public Set<Equipment> needs() {
    var needs = EnumSet.of(Equipment.DEFAULT_TIMEOUTS);
    needs.addAll(injection.fault().needs);
    return needs;
  }

  @Override
  public void run(Scene scene) {
    scene.clients().setWriting(false);
    createIfAbsent(scene, "plain", "{}");
    createIfAbsent(scene, "linearizable", "{'sampo_consistency': 'linearizable'}");
    var sickness = new Sickness(scene, injection.fault(), injection.victim().find(scene));
    var roles = rolesOf(scene, sickness.sick);
    var columns =
        List.of(
            probe(sickness, "POST", PLAIN + "/points/query", "{'query': [1, 2]}"),
            probe(sickness, "PUT", PLAIN + "/points?wait=true", POINTS),
            probe(sickness, "PUT", LINEARIZABLE + "/points?wait=true", POINTS));
    var probes = columns.stream().flatMap(List::stream).toList();
    try {
      sickness.during(() -> {
        var cells = new ArrayList<>(List.of(injection.fault().toString(), roles));
        var named = measure(sickness, probes);
        columns.forEach(column -> cells.add(seconds(longestWait(column))));
        cells.add(named.map(Measurement::seconds).orElse("over " + seconds(NAMING_LIMIT)));
        table.accept("| " + String.join(" | ", cells) + " |");
        probes.forEach(WaitProbe::close);
      });
    } finally {
      probes.forEach(WaitProbe::close);
    }
  }

  /** Waits until the fault is named and every probe succeeds, and returns the time to the name. */
  private static Optional<Duration> measure(Sickness sickness, List<WaitProbe> probes) {
    long from = System.nanoTime();
    var named = awaitNamed(sickness, from);
    Waits.pause(MIN_LENGTH.minus(Waits.since(from)));
    long end = System.nanoTime();
    Breach.UNAVAILABLE.unlessEventually(
        "requests through the healthy peers fail",
        () -> probes.stream().allMatch(probe -> probe.hasSucceededSince(end)));
    return named;
  }

  /** Runs the code of {@code sampo status} in this JVM, whose start would blur the time. */
  private static Optional<Duration> awaitNamed(Sickness sickness, long fromNanos) {
    var url = sickness.healthy.getFirst().peer.process().url();
    var key = Optional.of(Deployment.API_KEY);
    try (var client = new RestClient(url, key, Optional.empty(), Optional.empty(), NAMING_LIMIT)) {
      while (System.nanoTime() - fromNanos < NAMING_LIMIT.toNanos()) {
        if (sickness.missingIn(status(client)).isEmpty()) {
          return Optional.of(Waits.since(fromNanos));
        }
        Waits.pause(POLL);
      }
      return Optional.empty();
    }
  }

  private static Findings status(RestClient client) {
    try {
      var problems = ClusterInspector.inspect(client, List.of()).problems();
      return new Findings(problems.stream().<JsonNode>map(JSON::valueToTree).toList());
    } catch (AdminException _) {
      return new Findings(List.of());
    }
  }

  private static void createIfAbsent(Scene scene, String name, String metadata) {
    var path = "/collections/" + name;
    var deployment = scene.deployment();
    if (!deployment.read(path + "/exists").path("exists").asBoolean()) {
      deployment.create(
          name,
          "'shard_number': 3, 'replication_factor': 3, 'write_consistency_factor': 2",
          "'metadata': " + metadata);
      deployment.machines().forEach(it -> deployment.through(it).put(path + "/points", POINTS));
    }
  }

  /** One peer may be both the leader and the coordinator's host. */
  private static String rolesOf(Scene scene, List<Machine> sick) {
    var roles =
        Stream.of(Victim.LEADER, Victim.COORDINATOR)
            .filter(role -> role.find(scene).equals(sick))
            .map(Victim::toString)
            .collect(Collectors.joining(", "));
    return roles.isEmpty() ? Victim.FOLLOWER.toString() : roles;
  }

  private static List<WaitProbe> probe(Sickness sickness, String method, String path, String body) {
    return sickness.healthy.stream()
        .map(machine -> new WaitProbe(() -> machine.send(method, path, body).isOk()))
        .toList();
  }

  private static Duration longestWait(List<WaitProbe> probes) {
    return probes.stream().map(WaitProbe::longestWait).max(Comparator.naturalOrder()).orElseThrow();
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.1f", time.toMillis() / 1e3);
  }

  @Override
  public String toString() {
    return injection.toString();
  }

  /**
   * A client that sends one request again and again. A <i>wait</i> lasts from a first attempt until
   * the next success, so it includes failures and retries.
   */
  private static final class WaitProbe implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Workers workers = new Workers();
    private long waitingSinceNanos = System.nanoTime();
    private volatile long longestNanos;
    private volatile long succeededFromNanos = System.nanoTime();

    /** Starts the client. */
    WaitProbe(BooleanSupplier request) {
      workers.repeat(PAUSE, _ -> attempt(request));
    }

    private void attempt(BooleanSupplier request) {
      if (request.getAsBoolean()) {
        longestNanos = Math.max(longestNanos, System.nanoTime() - waitingSinceNanos);
        succeededFromNanos = waitingSinceNanos;
        waitingSinceNanos = System.nanoTime() + PAUSE.toNanos();
      }
    }

    /** Returns whether a wait has begun after a time, and has ended. */
    boolean hasSucceededSince(long nanos) {
      return succeededFromNanos - nanos > 0;
    }

    Duration longestWait() {
      return Duration.ofNanos(longestNanos);
    }

    @Override
    public void close() {
      workers.close();
    }
  }
}
