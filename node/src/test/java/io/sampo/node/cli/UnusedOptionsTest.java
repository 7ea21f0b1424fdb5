package io.sampo.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.admin.ScriptedServer;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnusedOptionsTest {
  @AutoClose private final ScriptedServer server = new ScriptedServer();

  private String errors(String line) throws InterruptedException {
    return CommandRun.of(Map.of("SAMPO_URL", server.url().toString()), line.split(" ")).err();
  }

  @ParameterizedTest
  @CsvSource({
    "import missing.snapshot --verify, --passes, 3",
    "import missing.snapshot, --source-api-key, secret",
    "restore --status, --timeout, 5s"
  })
  void warnsOfAnOptionOnlyIfItIsGiven(String command, String option, String value)
      throws Exception {
    assertThat(errors(command)).doesNotContain("has no effect");
    assertThat(errors(command + " " + option + " " + value))
        .contains("warning: " + option + " has no effect");
  }
}
