package io.sampo.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.cli.admin.ScriptedServer;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SalvageCommandTest {
  @AutoClose private final ScriptedServer server = new ScriptedServer();
  private final Map<String, String> environment = Map.of("SAMPO_URL", server.url().toString());

  @BeforeEach
  void damageShard() {
    server.results(
        "POST /collections/c/shards/0/salvage",
        """
        {'peer_id': 2, 'points': 1200, 'lost_points': 2, 'lost_ids': [5, 18446744073709551615],
         'unnamed_points': 7, 'uncertain_points': 1, 'uncertain_ids': [9], 'kept_in': '/s/x'}
        """);
  }

  @Test
  void saysWhatIsLostBeforeItAsks() throws Exception {
    var run =
        CommandRun.typing("y\n", environment, "salvage", "c", "0")
            .assertExit(
                0,
                "Lost: 2 points (5, 18446744073709551615)",
                "Lost with their ids: at most 7 points",
                "Lost from the WAL: unknown",
                "left out without --keep-uncertain: 1 point (9)");
    assertThat(run.out()).contains("serves again, with 1,200 points.\n", "damaged files in /s/x");
    assertThat(server.writes()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"c 0, 6", "c 0 --dry-run --yes, 0"})
  void changesNothingWithoutConsent(String line, int exit) throws Exception {
    CommandRun.of(environment, ("salvage " + line).split(" ")).assertExit(exit);
    assertThat(server.writes()).singleElement().asString().containsPattern("dry_run.: ?true");
  }
}
