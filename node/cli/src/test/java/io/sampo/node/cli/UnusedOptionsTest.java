package io.sampo.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.cli.admin.ScriptedServer;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
    "restore --status, --timeout, 5s",
    "status --json, --replicas, c"
  })
  void warnsOfAnOptionOnlyIfItIsGiven(String command, String option, String value)
      throws Exception {
    assertThat(errors(command)).doesNotContain("has no effect");
    assertThat(errors(command + " " + option + " " + value))
        .contains("warning: " + option + " has no effect");
  }

  @Test
  void warnsOfWhatACursorOverrides(@TempDir Path folder) throws Exception {
    server.results("GET /collections/c/shards", "{'shard_keys': [{'key': 'a'}]}");
    server.results("POST /collections/c/changes", "{'changes': [], 'cursor': 'x', 'more': false}");
    var command = "changes c --once --cursor-file " + folder.resolve("cursor");

    assertThat(errors(command + " --scan --shard-key a")).isEmpty();
    assertThat(errors(command + " --shard-key a")).isEmpty();
    assertThat(errors(command + " --scan")).contains("warning: --scan has no effect");
    assertThat(errors(command + " --shard-key b")).contains("warning: --shard-key has no effect");
  }

  @Test
  void warnsOfAnExportWithNothingToSave(@TempDir Path folder) throws Exception {
    server.results("GET /standby", "{'remote': 'a', 'collections': []}");
    server.results("PUT /standby", "true");

    assertThat(errors("follow a")).doesNotContain("has no effect");
    assertThat(errors("follow a --export " + folder)).contains("warning: --export has no effect");
  }

  @Test
  void rejectsAFilterThatWouldLoseARepeatedClause() throws Exception {
    assertThat(errors("export c - --filter {\"must\":[{\"has_id\":[1]}],\"must\":[]}"))
        .contains("--filter is not valid JSON", "'must'");
  }
}
