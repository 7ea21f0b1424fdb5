package io.sampo.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.cli.admin.ScriptedServer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks invalid input, servers that misbehave, and the commands that need no server. */
class CommandUsageTest {
  @AutoClose private final ScriptedServer server = new ScriptedServer();

  private CommandRun run(String line) throws InterruptedException {
    return CommandRun.of(Map.of("SAMPO_URL", server.url().toString()), line.split(" ", -1));
  }

  @ParameterizedTest
  @CsvSource({
    "stauts --api-key secret, one of: status",
    "status --apikey=secret, --apikey",
    "backup, one of: create",
    "'backup delete ', the name is empty",
    "'backup create ', Unexpected argument",
    "reshard c, either --shards or --abort",
    "reshard c --shards 2 --abort, either --shards or --abort",
    "reshard c --shards 0, from 1 to 1024",
    "drain 1 --timeout 0, not a duration",
    "status --url=, not a valid server address",
    "status --api-key secret€, malformed",
    "status --api-key secret --api-key-file f, only one",
    "status --api-key-file missing, missing does not exist",
    "status --client-cert f, both --client-cert and --client-key",
    "status --ca-cert f, is not encrypted",
    "help stauts, stauts",
    "help backup lst, lst",
    "completion csh, bash or zsh"
  })
  void invalidInputIsAUsageErrorThatRevealsNoKey(String line, String text) throws Exception {
    assertThat(run(line).assertExit(2, text, "hint: ").err()).doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource({"200, 3", "302, 3", "404, 3", "401, 4", "502, 1"})
  void foreignResponsesAreQuotedWithoutControlCharacters(int status, int exit) throws Exception {
    server.raw("GET /backups", status, "<html>\033[2J");

    run("backup list").assertExit(exit, "HTTP " + status + ": <html><U+001B>[2J");
  }

  @Test
  void aServerThatNeverRespondsTimesOut() throws Exception {
    try (var silent = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      run("backup create --request-timeout 1s --url http://127.0.0.1:" + silent.getLocalPort())
          .assertExit(5, "--request-timeout");
    }
  }

  @Test
  void helpAndCompletionCoverNestedCommands() throws Exception {
    assertThat(run("help backup delete").assertExit(0).out()).contains("--yes", "--ca-cert");
    assertThat(run("completion").assertExit(0).out()).contains("sampo_backup_delete", "--shards");
  }
}
