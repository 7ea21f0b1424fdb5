package io.sampo.node.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.cli.CommandRun;
import io.sampo.node.cli.admin.ScriptedServer;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Holds {@code --json} to its released keys, also if the server sends more or unknown words. */
class PrintedJsonTest {
  private static final String ID = "'00000000-0000-0000-0000-000000000001'";

  @AutoClose private final ScriptedServer server = new ScriptedServer();

  private CommandRun run(String line) throws InterruptedException {
    return CommandRun.of(Map.of("SAMPO_URL", server.url().toString()), line.split(" "));
  }

  private String json(String line) throws InterruptedException {
    return run(line + " --json").out().strip().replace('"', '\'');
  }

  @Test
  void printsBackupsAndSchedules() throws Exception {
    server.results("GET /cluster", "{}");
    server.results(
        "GET /backups",
        "[{'name': 'b', 'creation_time': '2026-01-02T03:04:00', 'collections': ['c'], 'size': 9, 'added': 4, 'started_at': '2026-01-02T03:03:59Z', 'future': 1}]");
    server.results("POST /backups/b/verify", "{'shards': 1, 'files': 2, 'size': 3}");
    var schedules =
        "[{'name':'s','collections':[],'interval_sec':60,'offset_sec':0,'keep_last':7,'verify':false,'next_run_at':'2026-01-02T03:04:00Z','age_sec':5,'overdue':false,'last_error':'full','future':1}]";
    server.results("GET /backups/schedules", schedules);

    assertThat(json("backup list"))
        .isEqualTo(
            "[{'name':'b','creation_time':'2026-01-02T03:04:00','collections':['c'],'size_bytes':9,'added_bytes':4,'schedule':null,'archive':null}]");
    assertThat(json("backup verify b"))
        .isEqualTo("{'backup':'b','shards':1,'files':2,'size_bytes':3}");
    assertThat(json("backup schedule list")).isEqualTo(schedules);
    assertThat(run("backup schedule list").out()).contains("failing", "2026-01-02T03:04:00Z");
  }

  @Test
  void printsRestoresAndRanges() throws Exception {
    server.results(
        "GET /restores",
        "[{'id': "
            + ID
            + ", 'collection': 'r', 'source': 'tape', 'at': '2026-01-02T03:04:05Z', 'stage': 'rewinding', 'shards_total': 2, 'peer_id': 7}]");
    var ranges =
        "'collection':'c','active':true,'retain_sec':60,'ranges':[{'from':'2026-01-02T03:04:05Z','to':'2026-01-02T03:04:05.600Z'";
    server.results("GET /aliases", "{'aliases':[]}");
    server.results("GET /archives", "[{'id':" + ID + "," + ranges + "}]}]");
    server.results(
        "POST /restores", "{'collection': 'c', 'at': '2026-01-02T03:04:05Z', 'as': 'r'}");

    assertThat(json("restore --status"))
        .isEqualTo(
            "[{'collection':'r','source':'tape','name':null,'stage':'rewinding','shards_done':0,'shards_total':2,'collections_done':0,'collections_total':0,'creates_collection':false,'error':null,'missing_shards':[]}]");
    assertThat(json("restore --ranges " + ID.replace("'", "")))
        .isEqualTo("[{'id':" + ID + "," + ranges + ",'end_reason':null}]}]");
    assertThat(json("restore --at latest --as r"))
        .isEqualTo("{'source':'c','at':'2026-01-02T03:04:05Z','collection':'r'}");
  }

  @Test
  void printsTheStandbyAndTheArchivesInTheStatus() throws Exception {
    Stream.of("/cluster", "/cluster/overview", "/issues", "/collections")
        .forEach(path -> server.results("GET " + path, "{}"));
    server.results(
        "GET /standby",
        "{'remote': 'east', 'collections': [{'name': 'c', 'state': 'napping', 'unsent': {}}]}");
    server.results("GET /archives/status", "[{'collection': 'c', 'peer_id': 7, 'age_sec': 1.5}]");
    server.results("GET /backups/schedules", "[]");

    assertThat(json("status"))
        .endsWith(
            "'standby':{'remote':'east','switching':false,'error':null,'collections':[{'name':'c','state':'napping','lag_sec':null,'copied_points':0,'error':null}],'differences':[],'own_collections':[]},'archives':[{'collection':'c','age_sec':1.5,'overdue':false,'error':null,'damage':null}]}");
  }

  @Test
  void printsAnIncompleteListenerAsDegraded() throws Exception {
    Stream.of("/cluster", "/cluster/overview", "/standby", "/collections")
        .forEach(path -> server.results("GET " + path, "{}"));
    server.results("GET /archives/status", "[]");
    server.results("GET /backups/schedules", "[]");
    server.results(
        "GET /issues",
        "{'issues': [{'id': 'INCOMPLETE_LISTENER/c/8', 'description': 'Listener 8 lacks shards'}]}");

    assertThat(json("status")).contains("'degraded'", "Listener 8 lacks shards");
  }

  @Test
  void reportsAResultOfAnotherShape() throws Exception {
    server.results("GET /backups", "true");

    assertThat(run("backup list").err()).contains("returned an unexpected result: true");
  }
}
