package io.sampo.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.cli.admin.ScriptedServer;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs commands against a scripted cluster of three peers with one collection. */
class ClusterCommandsTest {
  @AutoClose private final ScriptedServer server = new ScriptedServer();
  private final Map<String, String> environment = Map.of("SAMPO_URL", server.url().toString());

  /**
   * Scripts the cluster, whose leader is peer 1.
   *
   * @param up the ids of the peers that are up
   * @param replicas the replicas of the only shard, as {@code peer:state}
   */
  private void cluster(String up, String replicas) {
    var peers =
        Stream.of("1", "2", "3")
            .map(id ->
                "'%s': {'uri': 'http://db-%s.db:6335/', 'responsive': %s}"
                    .formatted(id, id, up.contains(id)))
            .collect(Collectors.joining(",", "'peers': {", "}"));
    server.results(
        "GET /cluster",
        "{'status': 'enabled', 'peer_id': 1, 'raft_info': {'leader': 1}, " + peers + "}");
    server.results("GET /cluster/telemetry", "{'cluster': {" + peers + "}}");
    server.results("GET /cluster/plan", "{}");
    server.results("GET /cluster/overview", "{}");
    server.results("GET /standby", "{}");
    server.results("GET /archives/status", "[]");
    server.results("GET /backups/schedules", "[]");
    server.results("GET /issues", "{}");
    server.results("GET /collections", "{'collections': [{'name': 'c'}]}");
    server.results(
        "GET /collections/c",
        "{'points_count': 12000, 'config': {'params': {'replication_factor': 2}}}");
    var shards =
        replicas
            .replace(' ', ',')
            .replaceAll("(\\d):(\\w+)", "{'shard_id': 0, 'peer_id': $1, 'state': '$2'}");
    server.results(
        "GET /collections/c/cluster",
        "{'peer_id': 1, 'shard_count': 1, 'remote_shards': [" + shards + "]}");
    server.results("POST /collections/c/points/count", "{}");
    server.results("DELETE /cluster/peer/3", "false");
  }

  private CommandRun run(String line) throws InterruptedException {
    return CommandRun.of(environment, line.split(" "));
  }

  @ParameterizedTest
  @CsvSource({
    "123, 1:Active 2:Active, 0, healthy",
    "123, 1:Active 2:Active 3:Partial, 0, healthy",
    "123, 1:Initializing 2:Initializing, 0, healthy",
    "123, 1:Active 2:Recovery, 7, degraded",
    "123, 1:Active, 7, degraded",
    "12, 1:Active 2:Active, 7, degraded",
    "12, 1:Dead 3:Active, 8, unavailable",
    "123, '', 8, unavailable",
    "1, 1:Active 2:Active, 8, unavailable"
  })
  void statusExitsWithTheHealth(String up, String replicas, int exit, String health)
      throws Exception {
    cluster(up, replicas);

    var report = run("status --json").assertExit(exit).json();

    assertThat(report.path("health").asText()).isEqualTo(health);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "123 | 1:Active | {'auto': 'plan', 'steps': [{'collection': 'c', 'automatic': false}]} | sampo rebalance --apply",
        "123 | 1:Active | {'auto': 'off'} | sampo rebalance --apply",
        "123 | 1:Active | {'auto': 'plan', 'steps': [{'collection': 'c', 'automatic': true}]} | Replicas recover",
        "123 | 1:Active | {'auto': 'on'} | Replicas recover",
        "123 | 1:Active 2:Dead | {} | Replicas recover",
        "12 | 1:Dead 3:Active | {} | Bring the replicas back. Otherwise run 'sampo promote-replica c 0'",
        "12 | 3:Active | {} | Bring the replicas back. Otherwise remove the peers",
        "123 | 1:Dead | {} | No replica is in sync, so run 'sampo promote-replica c 0'",
        "123 | `` | {} | No replica is in sync, so restore the collection"
      })
  void statusAdvisesWhatRestoresTheReplicas(String up, String replicas, String plan, String advice)
      throws Exception {
    server.results("GET /cluster/plan", plan);
    cluster(up, replicas);

    assertThat(run("status").out()).contains(advice);
  }

  @ParameterizedTest
  @CsvSource({"1:Active 2:Active, 7", "2:Active, 8"})
  void statusOfAStandaloneMemberCountsOnlyItsOwnReplicas(String replicas, int exit)
      throws Exception {
    server.results("GET /cluster", "{'status': 'disabled'}");
    cluster("", replicas);

    assertThat(run("status").assertExit(exit).out()).contains("cluster.enabled");
  }

  @ParameterizedTest
  @CsvSource({"status", "fork c d", "backup create", "reshard c --shards 2"})
  void aServerOfAnUnsupportedReleaseIsRefusedBeforeAnyChange(String command) throws Exception {
    cluster("123", "1:Active 2:Active");
    server.results("GET /telemetry", "{'app': {'distribution': 'sampo 0.5.0'}}");

    run(command).assertExit(1, "older than 0.6.0");

    assertThat(server.writes()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0.6.0", "0.7.0", "0.10.0"})
  void aServerOfASupportedReleaseIsAccepted(String release) throws Exception {
    cluster("123", "1:Active 2:Active");
    server.results("GET /telemetry", "{'app': {'distribution': 'sampo " + release + "'}}");

    run("status").assertExit(0);
  }

  @Test
  void statusExpectsNoReplicasOnListeners() throws Exception {
    cluster("123", "1:Active");
    server.replace(
        "GET /cluster/overview",
        "{'peers': [{'peer_id': 2, 'listener': true}, {'peer_id': 3, 'listener': true}]}");

    run("status").assertExit(0);
  }

  @ParameterizedTest
  @CsvSource({"12000, true", "9000, false"})
  void statusNamesWhatHoldsManyTombstones(int count, boolean isShown) throws Exception {
    cluster("123", "1:Active 2:Active");
    server.replace(
        "GET /cluster/overview",
        "{'peers': [], 'collections': [{'name': 'c', 'shards': [{'replicas': [{'tombstones_count': 50000},"
            + "{'tombstones_count': %d, 'tombstones_held_by': 'peer 3 is down or behind'}]}]}]}"
                .formatted(count));

    var out = run("status").assertExit(0).out();

    assertThat(out.contains("tombstones")).as(out).isEqualTo(isShown);
    assertThat(out.contains("keep 12,000 tombstones of deleted points, because peer 3 is down"))
        .isEqualTo(isShown);
  }

  @Test
  void statusListsTheFilesThatPeersKeep() throws Exception {
    cluster("123", "");
    server.replace(
        "GET /cluster/overview",
        "{'peers': [{'peer_id': 2, 'unused_data': ["
            + "{'kind': 'dropped', 'path': '/s/collections/c/0', 'collection': 'c', 'shard_id': 0},"
            + "{'kind': 'orphan', 'path': '/s/orphans/x', 'collection': 'd'},"
            + "{'kind': 'former', 'path': '/s/former/1'}]}]}");

    assertThat(run("status").out())
        .contains(
            "No replica is in sync, so run 'sampo promote-replica c 0'",
            "Peer 2 keeps its dropped replica of shard 0 of 'c' in /s/collections/c/0",
            "run 'sampo import /s/orphans/x'",
            "Peer 2 keeps data from before it joined the cluster in /s/former/1");
    assertThat(run("status c").out()).doesNotContain("/s/orphans", "/s/former");
  }

  @ParameterizedTest
  @CsvSource({"1:Active 2:Active, 7", "1:Dead 2:Active, 8"})
  void statusNamesTheDamageOfOtherPeers(String replicas, int exit) throws Exception {
    cluster("123", replicas);
    server.replace(
        "GET /cluster/overview",
        "{'peers': [{'peer_id': 2, 'damage': [{'reason': 'torn', 'collection': 'c', 'shard_id': 0}]},"
            + "{'peer_id': 3, 'damage': [{'reason': '/s/raft/mirror is damaged'}]}]}");

    var out = run("status").assertExit(exit).out();

    assertThat(out)
        .contains(
            "Shard 0 of 'c' does not serve on peer 2: torn",
            "Peer 3 has found damage: /s/raft/mirror is damaged");
    assertThat(out.contains("Run 'sampo salvage c 0'")).as(out).isEqualTo(exit == 8);
  }

  @ParameterizedTest
  @CsvSource({
    "1:Active 2:Dead, Run 'sampo salvage c 0'",
    "1:Active 3:Active, Bring the replicas",
    "1:Dead 3:Active, Bring the replicas"
  })
  void statusAdvisesASalvageOnlyForTheLastInSyncReplica(String replicas, String advice)
      throws Exception {
    cluster("12", replicas);
    server.replace(
        "GET /cluster/overview",
        "{'peers': [{'peer_id': 1, 'damage': [{'reason': 'torn', 'collection': 'c', 'shard_id': 0}]}]}");

    assertThat(run("status").assertExit(8).out()).contains("shards.\n  " + advice);
  }

  @Test
  void statusOfACollectionLeavesOutTheShardsOfOthers() throws Exception {
    cluster("123", "1:Active 2:Active");
    server.replace(
        "GET /issues",
        "{'issues': [{'id': 'SHARD_SET_ASIDE/d/0', 'description': 'zeroed', 'related_collection': 'd'}]}");
    server.replace(
        "GET /cluster/overview",
        "{'peers': [{'peer_id': 2, 'damage': [{'reason': 'torn', 'collection': 'd', 'shard_id': 0}]}]}");

    assertThat(run("status").out()).contains("zeroed", "torn");
    assertThat(run("status c").assertExit(0).out()).doesNotContain("zeroed", "torn");
  }

  @Test
  void statusCallsACollectionUnavailableThatARestoreHasLeftIncomplete() throws Exception {
    cluster("123", "1:Active 2:Active");
    server.replace(
        "GET /issues",
        "{'issues': [{'id': 'INCOMPLETE_RESTORE/c', 'description': 'It lacks shards', 'related_collection': 'c'}]}");

    assertThat(run("status").assertExit(8).out())
        .containsPattern("\\nc +unavailable")
        .containsOnlyOnce("It lacks shards");
  }

  @ParameterizedTest
  @CsvSource({"false, 0", "true, 7"})
  void statusNamesAScheduleThatFails(boolean isOverdue, int exit) throws Exception {
    cluster("123", "1:Active 2:Active");
    server.replace(
        "GET /backups/schedules",
        "[{'name': 's', 'collections': ['d'], 'overdue': %s, 'last_error': 'no bucket'}]"
            .formatted(isOverdue));

    assertThat(run("status").assertExit(exit).out()).contains("schedule 's'", "no bucket");
    assertThat(run("status c").assertExit(0).out()).doesNotContain("no bucket");
  }

  @Test
  void statusAdvisesNoRemovalThatNeedsAMissingMajority() throws Exception {
    cluster("1", "2:Active");
    server.replace(
        "GET /cluster",
        "{'status': 'enabled', 'peer_id': 1, 'peers': {'1': {'uri': 'a'}, '2': {'uri': 'b'}}}");

    assertThat(run("status").out()).contains("--reinit").doesNotContain("force=true");
  }

  @Test
  void statusMarksClosedReplicas() throws Exception {
    cluster("123", "1:Active 3:Active");
    server.replace(
        "GET /cluster/overview",
        "{'collections': [{'name': 'c', 'shards': [{'shard_id': 0, 'replicas':"
            + " [{'peer_id': 1, 'closed': false}, {'peer_id': 3, 'closed': true}]}]}]}");

    assertThat(run("status --replicas").out().lines())
        .contains(
            "c               0  -    1     Active",
            "c               0  -    3     Active (closed)");
  }

  @Test
  void statusNamesAFormerPeerThatHasReplicas() throws Exception {
    cluster("123", "1:Active 7:Active");

    assertThat(run("status").out())
        .contains("Peer 7 has replicas, but is not a member", "/cluster/peer/7?force=true");
  }

  @ParameterizedTest
  @CsvSource({"Resharding, false", "Dead, true"})
  void statusCountsAShardThatAReshardingAddsOnlyIfAReplicaIsDead(String state, boolean isCounted)
      throws Exception {
    cluster("123", "1:Active 2:Active");
    server.replace(
        "GET /collections/c/cluster",
        """
        {'peer_id': 1, 'shard_count': 2, 'resharding_operations': [{'direction': 'up', 'shard_id': 1}],
         'remote_shards': [
          {'shard_id': 0, 'peer_id': 1, 'state': 'Active'}, {'shard_id': 0, 'peer_id': 2, 'state': 'Active'},
          {'shard_id': 1, 'peer_id': 2, 'state': 'Resharding'}, {'shard_id': 1, 'peer_id': 3, 'state': '%s'}]}
        """
            .formatted(state));

    var out = run("status").out();

    assertThat(out.contains("lacks replicas for 1 of 2 shards")).as(out).isEqualTo(isCounted);
  }

  @Test
  void statusNamesACollectionWithOneCopyAndStaysHealthy() throws Exception {
    cluster("123", "1:Active");
    server.replace("GET /collections/c", "{'config': {'params': {'replication_factor': 1}}}");

    var status = run("status");

    assertThat(status.out()).contains("'c' has only one copy", "PATCH /collections/c");
    assertThat(status.exit()).isZero();
  }

  private void fault(String cause, String severity, int peer, String links) {
    server.replace(
        "GET /issues",
        "{'issues': [{'id': 'x', 'cause': '%s', 'severity': '%s', 'peer_id': %d, 'links': [%s], 'description': 'It is ill', 'solution': {'refactor': 'Cure it'}}]}"
            .formatted(cause, severity, peer, links));
  }

  @Test
  void statusNamesTheFaultOfAPeerThatStillServes() throws Exception {
    cluster("123", "3:Active");
    fault("DISK_STALLED", "error", 3, "");
    server.replace("GET /cluster/overview", "{'peers': [{'peer_id': 3, 'ready': false}]}");

    run("status").assertExit(7);
    assertThat(run("status").out())
        .contains("2 of 3 peers up", "not ready", "! It is ill.", "  Cure it.")
        .contains("cannot be written in 1 of 1 shards")
        .doesNotContain("down", "no active replica");
    assertThat(run("status --json").out().replaceAll("\\s", ""))
        .contains("\"cause\":\"DISK_STALLED\",\"peer_id\":3");
  }

  @ParameterizedTest
  @CsvSource({"123, false", "13, true"})
  void statusCallsAShardUnwritableIfNoMajorityCanReplaceItsHungReplica(
      String up, boolean isUnwritable) throws Exception {
    cluster(up, "1:Active 3:Active");
    fault("DISK_STALLED", "error", 3, "");

    var out = run("status").out();

    assertThat(out.contains("cannot be written in 1 of 1 shards")).as(out).isEqualTo(isUnwritable);
  }

  @Test
  void statusDoesNotCallPeersDownThatRejectTheAskedOne() throws Exception {
    cluster("1", "1:Active 2:Active");
    fault("WRONG_API_KEY", "error", 1, "{'from': 1, 'to': 2}, {'from': 1, 'to': 3}");

    assertThat(run("status").out())
        .contains("unreachable", "It is ill", "This peer reaches no leader")
        .doesNotContain("down", "Start a majority");
  }

  @Test
  void statusStaysHealthyWithAWarningButNotWithAPeerThatIsNotReady() throws Exception {
    cluster("123", "1:Active 2:Active");
    fault("CERTIFICATE_EXPIRING", "warning", 2, "");
    run("status").assertExit(0);

    server.replace("GET /cluster/overview", "{'peers': [{'peer_id': 2, 'ready': false}]}");
    assertThat(run("status").out()).contains("degraded: 2 of 3 peers up", "is not ready");
  }

  @Test
  void statusDoesNotCountReplicasOfAPeerThatIsDown() throws Exception {
    cluster("12", "1:Active 3:Active");

    assertThat(run("status --replicas").out().lines())
        .contains(
            "Cluster is degraded: 2 of 3 peers up, 1 collection",
            "COLLECTION  HEALTH    POINTS  SHARDS  ACTIVE REPLICAS",
            "c           degraded  12,000       1              1/2",
            "c               0  -    3     Active (peer down)",
            "! Peer 3 (http://db-3.db:6335) is down.");
  }

  @ParameterizedTest
  @CsvSource({"3", "db-3", "db-3.db:6335", "http://db-3.db:6335/"})
  void drainFindsThePeerAndWarnsOfLostRedundancy(String peer) throws Exception {
    cluster("123", "1:Active 2:Active 3:Active");

    CommandRun.typing("y\n", environment, "drain", peer, "--no-wait")
        .assertExit(0, "fewer replicas: c");

    assertThat(server.writes()).containsExactly("DELETE /cluster/peer/3?drain=true&timeout=1");
  }

  @ParameterizedTest
  @CsvSource({
    "123, drain 3, 6, --yes",
    "123, drain 4 -y, 1, No peer matches",
    "123, drain db -y, 1, No peer matches",
    "13, drain 3 -y, 1, a majority must be up",
    "12, drain 3 -y, 1, only copy",
    "123, reshard c --shards 2 --shard-key k, 1, Leave out --shard-key"
  })
  void refusedCommandsChangeNothing(String up, String line, int exit, String text)
      throws Exception {
    cluster(up, "3:Active");

    assertThat(run(line).assertExit(exit, text).out()).isEmpty();
    assertThat(server.writes()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"''", "n", "yesterday"})
  void onlyYesConfirms(String answer) throws Exception {
    cluster("123", "3:Active");

    CommandRun.typing(answer, environment, "drain", "3").assertExit(6);

    assertThat(server.writes()).isEmpty();
  }

  @Test
  void aRunningDrainIsAwaitedWithoutConfirmationAndCanBeCancelled() throws Exception {
    var plan = "{'draining': [{'peer_id': 3, 'replicas_left': 1}]}";
    server.results("GET /cluster/plan", plan, plan, plan, plan);
    server.results("DELETE /cluster/peer/3/drain", "true");
    cluster("123", "3:Active");

    run("drain 3 --timeout 1s").assertExit(5, "replicas left: 1", "--cancel");
    run("drain 3 --cancel").assertExit(0);

    assertThat(server.writes()).endsWith("DELETE /cluster/peer/3/drain");
  }

  @Test
  void aRunningDrainOfADownPeerNamesTheShardsThatItWaitsFor() throws Exception {
    cluster("12", "3:Active");
    server.replace("GET /cluster/plan", "{'draining': [{'peer_id': 3, 'replicas_left': 1}]}");

    run("drain 3 --timeout 1s").assertExit(5, "only copy of shards of: c", "Restart the peer");
  }

  @Test
  void learnersDoNotCountTowardsTheQuorum() throws Exception {
    cluster("1", "1:Active 2:Active");
    server.replace(
        "GET /cluster/overview",
        "{'peers': [{'peer_id': 2, 'voter': false}, {'peer_id': 3, 'voter': false}]}");

    assertThat(run("status").out()).contains("Cluster is degraded", "learner");
  }

  private static String plan(int transfers, Integer... shards) {
    return Stream.of(shards)
        .map(
            "{'action': 'move_shard', 'collection': 'c', 'shard_id': %s, 'from_peer_id': 1, 'to_peer_id': 3, 'why': 'uneven', 'automatic': false}"
                ::formatted)
        .collect(
            Collectors.joining(
                ",",
                "{'auto': 'plan', 'draining': [], 'transfers': " + transfers + ", 'steps': [",
                "]}"));
  }

  @Test
  void aWaitingPlanIsShownAndNeedsAConfirmation() throws Exception {
    cluster("123", "1:Active 2:Active");
    server.replace("GET /cluster/plan", plan(0, 4, 5));

    assertThat(run("status").assertExit(0).out())
        .contains("waits, with 2 steps", "'sampo rebalance'");
    assertThat(run("rebalance").assertExit(0).out())
        .containsPattern("move_shard +c +5 +1 +3 +no +uneven");
    run("rebalance --apply").assertExit(6);
    assertThat(server.writes()).isEmpty();
  }

  @Test
  void rebalancingStartsAStepOnlyWhenNothingMoves() throws Exception {
    server.results(
        "GET /cluster/plan", plan(0, 4, 5), plan(0, 4, 5), plan(1, 6), plan(0, 5), plan(1));
    server.results("GET /cluster/plan", plan(0));
    server.results("GET /cluster", "{'status': 'enabled'}");
    server.results("POST /collections/c/cluster", "true");

    assertThat(run("rebalance --apply --yes").assertExit(0).out())
        .startsWith("Carried out 2 steps");
    assertThat(server.writes())
        .map(write -> write.replaceAll(".*\"move_shard\".*\"shard_id\":(\\d).*", "$1"))
        .containsExactly("4", "5");
  }

  @Test
  void rebalancingNamesThePeerThatMovesWaitFor() throws Exception {
    cluster("12", "1:Active 2:Active");
    server.replace("GET /cluster/plan", "{'auto': 'plan', 'awaited_peers': [3]}");

    run("rebalance").assertExit(0, "Moves wait for peer 3 (http://db-3.db:6335)");
    run("rebalance --apply --yes").assertExit(1, "Moves wait for peer 3 (http://db-3.db:6335)");
  }

  @Test
  void rebalancingWaitsForAPeerThatHasJustStarted() throws Exception {
    var starting = "{'auto': 'plan', 'awaited_peers': [3]}";
    server.results("GET /cluster/plan", starting, starting, plan(0, 4), plan(0));
    server.results("GET /cluster", "{'status': 'enabled'}");
    server.results("POST /collections/c/cluster", "true");

    assertThat(run("rebalance --apply --yes").assertExit(0).out()).startsWith("Carried out 1 step");
  }

  @Test
  void rebalancingGivesUpOnAStepThatKeepsReturning() throws Exception {
    server.results("GET /cluster/plan", plan(0, 4));
    server.results("GET /cluster", "{'status': 'enabled'}");
    server.results("POST /collections/c/cluster", "true");

    run("rebalance --apply --yes").assertExit(1, "move_shard of 'c' keeps failing");
    assertThat(server.writes()).hasSize(3);
  }

  @Test
  void slowListsTheRequestsOfACollectionWithTheirAdvice() throws Exception {
    server.results(
        "GET /profiler/slow_requests",
        """
        {'requests': [{'collection_name': 'other', 'duration': 9},
          {'collection_name': 'c', 'duration': 1.5, 'request_name': 'query', 'approx_count': 2,
           'request_body': {'limit': 7}, 'explain': {'advice': [{'message': 'Add an index'}]}}]}\
        """);

    assertThat(run("slow c --limit 1").assertExit(0).out())
        .contains("1.500 s  query on 'c', 2 times", "{\"limit\":7}", "! Add an index")
        .doesNotContain("other");
    assertThat(run("slow --json").json()).hasSize(2);
  }

  @Test
  void anArchiveIsAwaitedAndShortenedOnlyWithAConfirmation() throws Exception {
    server.results("GET /aliases", "{'aliases': [{'alias_name': 'a', 'collection_name': 'c'}]}");
    server.results(
        "GET /collections/c", "{'config': {'metadata': {'sampo_changes': {'retain_sec': 7200}}}}");
    server.results("PATCH /collections/c", "true");
    server.results(
        "GET /archives/status", "[{'collection': 'c', 'overdue': false, 'error': 'no bucket'}]");
    server.results(
        "GET /archives",
        "[]",
        "[{'collection': 'c', 'active': true, 'retain_sec': 1, 'ranges': [{}]}]");

    run("archive a").assertExit(2, "either --keep or --off");
    run("archive a --keep 1h").assertExit(6, "older moments");
    run("archive a --off").assertExit(6, "change stream ends");
    run("archive a --keep 7d").assertExit(0, "Retrying: no bucket");
    assertThat(server.writes())
        .containsExactly(
            "PATCH /collections/c {\"metadata\":{\"sampo_changes\":{\"retain_sec\":604800}}}");
  }
}
