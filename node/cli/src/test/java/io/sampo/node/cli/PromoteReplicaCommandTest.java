package io.sampo.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.cli.admin.ScriptedServer;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PromoteReplicaCommandTest {
  private static final String REPLICAS = "/collections/c/shards/0/replicas";

  @AutoClose private final ScriptedServer server = new ScriptedServer();
  private final Map<String, String> environment = Map.of("SAMPO_URL", server.url().toString());

  private void shard(String statusOfInSync) {
    server.results(
        "GET " + REPLICAS,
        """
        {'replicas': [
          {'peer_id': 1, 'state': 'Dead', 'status': 'open', 'points_count': 900,
           'last_write': '2026-03-01T10:00:00Z', 'operations_behind': 7},
          {'peer_id': 2, 'state': 'Dead', 'status': 'open', 'points_count': 1200,
           'last_write': '2026-03-01T11:00:00Z', 'operations_behind': 0},
          {'peer_id': 3, 'state': 'Active', 'in_sync': true, 'status': '%s'}]}
        """
            .formatted(statusOfInSync));
    server.results("POST " + REPLICAS + "/promote", "true");
  }

  @Test
  void promotesTheReplicaThatIsLeastBehindAndSaysWhatIsLost() throws Exception {
    shard("down");

    var run =
        CommandRun.typing("y\n", environment, "promote-replica", "c", "0")
            .assertExit(
                0,
                "peer 2, with 1,200 points",
                "lose all writes after 2026-03-01T11:00:00Z",
                "erase the in-sync replica on peer 3 if it returns");

    assertThat(run.out()).contains("served by peer 2");
    assertThat(server.writes())
        .singleElement()
        .asString()
        .startsWith("POST " + REPLICAS + "/promote");
  }

  @ParameterizedTest
  @CsvSource({
    "down, c 0 --peer 1, 6, lose 7 operations",
    "open, c 0 -y, 1, healthy in-sync replica on peer 3",
    "unknown, c 0 -y, 1, healthy in-sync replica on peer 3",
    "down, c 0 -y --peer 3, 1, no open replica on peer 3",
    "down, c first -y, 2, not an int"
  })
  void aRejectedPromotionChangesNothing(String status, String line, int exit, String text)
      throws Exception {
    shard(status);

    CommandRun.of(environment, ("promote-replica " + line).split(" ")).assertExit(exit, text);

    assertThat(server.writes()).isEmpty();
  }
}
