package io.sampo.node.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.api.backup.ScheduleStatus;
import io.sampo.cluster.api.cluster.BalanceMode;
import io.sampo.cluster.api.cluster.BalanceReport;
import io.sampo.cluster.api.monitoring.ClusterOverview;
import io.sampo.cluster.api.monitoring.CollectionOverview;
import io.sampo.cluster.api.upkeep.IssueReport;
import io.sampo.node.cli.admin.AdminException.Kind;
import io.sampo.node.cli.admin.ClusterReport.CollectionReport;
import io.sampo.node.cli.admin.ClusterReport.Problem;
import io.sampo.node.cli.admin.CollectionReplicaPlacement.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects a {@link ClusterReport} from one node. A read-only API key is enough. */
public final class ClusterInspector {
  /**
   * Timeout of the queried node's requests to other peers. A peer that does not respond in time is
   * reported as down.
   */
  private static final int PEER_TIMEOUT_SECONDS = 3;

  /** Begins the id of an issue that counts in its collection's health. */
  private static final String INCOMPLETE_RESTORE = "INCOMPLETE_RESTORE/";

  private static final BalanceReport NO_PLAN =
      new BalanceReport(BalanceMode.OFF, 0, List.of(), List.of(), List.of());

  private final RestClient client;
  private final Membership cluster;
  private final JsonNode peerTelemetry;
  private final List<ClusterOverview.Peer> overview;
  private final List<CollectionOverview> collectionOverviews;
  private final Set<Long> learners;
  private final Set<Long> draining;
  private final Set<Long> hosts;
  private final BalanceReport plan;
  private final List<IssueReport> issues;
  private final PeerFaults faults;
  private final List<Problem> problems = new ArrayList<>();

  private ClusterInspector(RestClient client, Membership cluster) {
    this.client = client;
    this.cluster = cluster;
    peerTelemetry =
        cluster.enabled()
            ? client.get("/cluster/telemetry?timeout=" + PEER_TIMEOUT_SECONDS).at("/cluster/peers")
            : MissingNode.getInstance();
    var whole = overview(client);
    overview = whole.peers();
    collectionOverviews = whole.collections();
    learners = peersWith(peer -> !peer.voter());
    plan = cluster.enabled() ? client.get(Rebalancer.PLAN, BalanceReport.class) : NO_PLAN;
    draining =
        plan.draining().stream().map(BalanceReport.Drain::peerId).collect(Collectors.toSet());
    hosts = new HashSet<>(cluster.peers().keySet());
    hosts.removeAll(draining);
    hosts.removeAll(peersWith(ClusterOverview.Peer::listener));
    issues = client.get("/issues", IssueReport.Listing.class).issues();
    faults = new PeerFaults(cluster, peerTelemetry, overview, issues);
  }

  /** Returns the peers that the overview lists with a property, even if they are down. */
  private Set<Long> peersWith(Predicate<ClusterOverview.Peer> property) {
    return overview.stream()
        .filter(property)
        .map(ClusterOverview.Peer::peerId)
        .collect(Collectors.toSet());
  }

  public static ClusterOverview overview(RestClient client) {
    return client.get("/cluster/overview", ClusterOverview.class);
  }

  /** Reports on the peers and the named collections, or all collections if the list is empty. */
  public static ClusterReport inspect(RestClient client, List<String> collections) {
    var cluster = Membership.read(client);
    if (cluster.stopped()) {
      throw new AdminException(
          Kind.UNREACHABLE,
          "Peer %s has left the cluster or is stopping".formatted(cluster.self()));
    }
    return new ClusterInspector(client, cluster).report(collections);
  }

  public static List<String> collectionNames(RestClient client) {
    return client.get("/collections").findValuesAsText("name").stream().sorted().toList();
  }

  private ClusterReport report(List<String> named) {
    var collections = new ArrayList<CollectionReport>();
    for (var name :
        named.isEmpty() ? collectionNames(client) : named.stream().distinct().toList()) {
      try {
        collections.add(collection(name));
      } catch (AdminException e) {
        boolean justDeleted = named.isEmpty() && e.kind() == Kind.NOT_FOUND;
        if (!justDeleted) {
          throw e;
        }
      }
    }
    var peers = new ArrayList<ClusterReport.Peer>();
    cluster.peers().forEach((id, uri) -> peers.add(peer(id, uri, collections)));
    peers.sort(Comparator.comparing(ClusterReport.Peer::uri));
    problems.addAll(0, ClusterHealthRules.formerPeers(cluster, collections));
    problems.addAll(0, ClusterHealthRules.ofCluster(cluster, peers, faults));
    long waiting =
        plan.steps().stream()
            .filter(step -> !step.automatic() && isShown(step.collection(), named))
            .count();
    if (waiting > 0) {
      problems.add(
          new Problem(
              Health.HEALTHY,
              "A plan to rebalance the cluster waits, with %s step%s"
                  .formatted(waiting, waiting == 1 ? "" : "s"),
              "'sampo rebalance' shows it, and --apply carries it out"));
    }
    var standby = StandbyReport.read(client).map(report -> report.about(named));
    standby.ifPresent(report -> problems.addAll(report.problems()));
    var archives =
        Stream.of(client.get("/archives/status", ArchivesApi.Status[].class))
            .filter(archive -> named.isEmpty() || named.contains(archive.collection()))
            .toList();
    archives.forEach(
        archive -> ClusterHealthRules.overdueArchive(archive).ifPresent(problems::add));
    archives.forEach(
        archive -> ClusterHealthRules.damagedArchive(archive).ifPresent(problems::add));
    for (var schedule : client.get("/backups/schedules", ScheduleStatus[].class)) {
      if (schedule.collections().isEmpty()
          || schedule.collections().stream().anyMatch(name -> isShown(name, named))) {
        ClusterHealthRules.failingSchedule(schedule).ifPresent(problems::add);
      }
    }
    for (var peer : overview) {
      peer.unusedData().stream()
          .filter(data ->
              named.isEmpty() || (data.collection() != null && named.contains(data.collection())))
          .forEach(data -> problems.add(ClusterHealthRules.unusedData(peer.peerId(), data)));
      if (cluster.enabled() && peer.peerId() != cluster.self()) { // its own damage is an issue
        peer.damage().stream()
            .filter(damage -> isShown(damage.collection(), named))
            .forEach(damage -> problems.add(ClusterHealthRules.damage(peer.peerId(), damage)));
      }
    }
    collectionOverviews.stream()
        .filter(collection -> isShown(collection.name(), named))
        .forEach(collection -> ClusterHealthRules.tombstones(collection).ifPresent(problems::add));
    issues.stream()
        .filter(issue -> !PeerFaults.isFault(issue) && !isOfUnusedData(issue))
        .filter(issue -> !issue.id().startsWith(INCOMPLETE_RESTORE))
        .filter(issue -> isShown(issue.relatedCollection(), named))
        .forEach(issue -> problems.add(problemOf(issue)));
    return new ClusterReport(
        Health.worst(problems), peers, collections, problems, standby.orElse(null), archives);
  }

  /** A problem without a collection, such as a failing disk, concerns all. */
  private static boolean isShown(@Nullable String collection, List<String> named) {
    return collection == null || named.isEmpty() || named.contains(collection);
  }

  private ClusterReport.Peer peer(long id, String uri, List<CollectionReport> collections) {
    var role = peerTelemetry.at("/" + id + "/details/role");
    boolean isStalled = faults.hangs(id);
    long replicas =
        collections.stream()
            .flatMap(collection -> collection.layout().replicas().stream())
            .filter(replica -> replica.peerId() == id)
            .count();
    return new ClusterReport.Peer(
        id,
        uri,
        faults.isUp(id),
        faults.isReady(id),
        faults.causes(id),
        // A leader whose disk hangs cannot log that it has been replaced.
        role.isTextual() && !isStalled ? role.asText().toLowerCase(Locale.ROOT) : null,
        !learners.contains(id),
        id == cluster.self(),
        draining.contains(id),
        replicas,
        overview.stream()
            .filter(peer -> peer.peerId() == id && peer.listener())
            .map(peer -> new ClusterReport.Listener(peer.lagOperations()))
            .findFirst()
            .orElse(null));
  }

  private boolean isReachable(String collection, long self, Replica replica) {
    return (replica.peerId() == self || faults.isUp(replica.peerId()))
        && !isSetAside(collection, replica);
  }

  private boolean isSetAside(String collection, Replica replica) {
    return overview.stream()
        .filter(peer -> peer.peerId() == replica.peerId())
        .flatMap(peer -> peer.damage().stream())
        .anyMatch(damage ->
            collection.equals(damage.collection())
                && Objects.equals(damage.shardId(), replica.shardId()));
  }

  private CollectionReport collection(String name) {
    var layout = CollectionReplicaPlacement.read(client, name);
    long self = cluster.enabled() ? cluster.self() : layout.self();
    Predicate<Replica> reachable = replica -> isReachable(name, self, replica);
    var found = new ArrayList<Problem>();
    issues.stream()
        .filter(issue -> issue.id().equals(INCOMPLETE_RESTORE + name))
        .forEach(issue ->
            found.add(new Problem(Health.UNAVAILABLE, issue.description(), advice(issue))));
    ClusterHealthRules.unavailableShards(
            name,
            layout,
            reachable,
            replica -> isSetAside(name, replica),
            keptShards(name),
            hasLeader())
        .ifPresent(found::add);
    Long points = null;
    // Collection info is available only if every shard responds.
    if (found.isEmpty()) {
      var info = info(name, found);
      points = info.has("points_count") ? info.path("points_count").asLong() : null;
      var wanted =
          new ClusterHealthRules.Replication(
              info.at("/config/params/replication_factor").asInt(), hosts, isPlanned(name));
      ClusterHealthRules.missingReplicas(name, layout, reachable, wanted)
          .or(() -> ClusterHealthRules.singleCopies(name, layout, wanted))
          .ifPresent(found::add);
      ClusterHealthRules.unwritableShards(
              name,
              layout,
              replica -> faults.isWritable(replica.peerId()),
              replica -> faults.blocksWrites(replica.peerId(), learners))
          .ifPresent(found::add);
    }
    problems.addAll(found);
    long active = layout.replicas().stream().filter(reachable).filter(Replica::servesReads).count();
    return new CollectionReport(name, Health.worst(found), points, active, layout);
  }

  private boolean hasLeader() {
    return !cluster.enabled() || cluster.leader() != 0;
  }

  private Set<Integer> keptShards(String collection) {
    return overview.stream()
        .flatMap(peer -> peer.unusedData().stream())
        .filter(data -> collection.equals(data.collection()))
        .flatMap(data -> Stream.ofNullable(data.shardId()))
        .collect(Collectors.toSet());
  }

  private boolean isPlanned(String collection) {
    return plan.auto() == BalanceMode.ON
        || plan.steps().stream()
            .anyMatch(step -> step.automatic() && collection.equals(step.collection()));
  }

  /**
   * Fetches a collection's info. Returns a JSON {@code MissingNode} if it is unavailable, and adds
   * any server error to the problem list {@code found}.
   */
  private JsonNode info(String name, List<Problem> found) {
    try {
      var path = RestClient.collectionPath(name);
      var info = client.get(path);
      if (!hasLeader()) {
        // A peer that is cut off still describes a collection, but serves none of its points.
        client.post(path + "/points/count", Map.of("exact", false));
      }
      var error = info.at("/optimizer_status/error");
      if (error.isTextual()) {
        found.add(serverError(Health.DEGRADED, name, error.asText()));
      }
      return info;
    } catch (AdminException e) {
      e.throwUnless(Kind.UNAVAILABLE, Kind.THROTTLED);
      found.add(serverError(Health.UNAVAILABLE, name, e.getMessage()));
      return MissingNode.getInstance();
    }
  }

  private static Problem serverError(Health health, String collection, String error) {
    return new Problem(
        health,
        "Collection '%s' reports: %s".formatted(collection, error),
        "Check the logs of its peers");
  }

  /** The overview has better advice for the folders that it lists. */
  private boolean isOfUnusedData(IssueReport issue) {
    return overview.stream()
        .flatMap(peer -> peer.unusedData().stream())
        .anyMatch(data -> issue.id().equals("KEPT_FILES/" + data.path()));
  }

  /** An issue is only a recommendation, unless a listener lacks shards. */
  private static Problem problemOf(IssueReport issue) {
    boolean degrades = issue.id().startsWith("INCOMPLETE_LISTENER/");
    return new Problem(
        degrades ? Health.DEGRADED : Health.HEALTHY, issue.description(), advice(issue));
  }

  static String advice(IssueReport issue) {
    var immediate = issue.solution().immediate();
    return immediate == null
        ? Objects.toString(issue.solution().refactor(), "")
        : immediate.message();
  }
}
