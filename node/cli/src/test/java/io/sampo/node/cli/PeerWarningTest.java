package io.sampo.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.cli.admin.ScriptedServer;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerWarningTest {
  @AutoClose private final ScriptedServer server = new ScriptedServer();

  private CommandRun list(String command) throws InterruptedException {
    server.results("GET /aliases", "{'aliases': []}");
    server.results("GET /archives", "[]");
    server.results("GET /backups", "[]");
    return CommandRun.of(Map.of("SAMPO_URL", server.url().toString()), command.split(" "));
  }

  @ParameterizedTest
  @CsvSource({"restore --ranges, No archives", "backup list, No backups"})
  void aCompleteListHasNoWarning(String command, String none) throws Exception {
    assertThat(list(command).assertExit(0).err()).contains(none).doesNotContain("respond");
  }

  @ParameterizedTest
  @CsvSource({"restore --ranges, /archives, No archives", "backup list, /backups, No backups"})
  void aListPrintsTheWarningsOfTheServer(String command, String path, String none)
      throws Exception {
    server.raw("GET " + path, 200, "{'result': [], 'warnings': ['b.json is damaged']}");

    assertThat(list(command).assertExit(0).err())
        .contains("b.json is damaged")
        .doesNotContain(none);
  }

  @ParameterizedTest
  @CsvSource({"restore latest c --yes", "backup verify latest", "backup delete latest --yes"})
  void anIncompleteListHasNoLatestBackup(String command) throws Exception {
    server.results("GET /cluster", "{}");
    server.results("GET /collections", "{}");
    server.raw(
        "GET /backups",
        200,
        "{'result': [{'name': 'old', 'collections': ['c']}], 'warnings': ['Peer 3 is down']}");

    assertThat(list(command).assertExit(1).err()).contains("Peer 3 is down", "Name the backup");
    assertThat(server.writes()).isEmpty();
  }

  @Test
  void aNameWithoutAnArchiveSaysNothingAboutOthers() throws Exception {
    list("restore nosuch --ranges").assertExit(0, "No archives of 'nosuch'");
  }
}
