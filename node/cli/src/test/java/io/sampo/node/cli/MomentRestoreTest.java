package io.sampo.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.cli.admin.ScriptedServer;
import io.sampo.node.cli.failure.CommandExitCode;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Checks that {@code sampo restore --at} sends only a time with one reading. */
class MomentRestoreTest {
  @AutoClose private final ScriptedServer server = new ScriptedServer();

  private CommandRun restore(@Nullable String input, String time) throws InterruptedException {
    server.results(
        "POST /restores", "{'collection': 'c', 'at': '2026-03-01T14:05:00Z', 'as': 'r'}");
    return CommandRun.typing(
        input,
        Map.of("SAMPO_URL", server.url().toString()),
        "restore",
        "--yes",
        "--at",
        time,
        "--as",
        "r");
  }

  @Test
  void showsTheChoicesWithoutATerminal() throws Exception {
    restore(null, "2026-03-01 14:05")
        .assertExit(
            CommandExitCode.NOT_CONFIRMED.code(), "has no time zone", "--at 2026-03-01T14:05:00Z");

    assertThat(server.writes()).isEmpty();
  }

  @Test
  void asksOnATerminal() throws Exception {
    restore("n\nn\n", "2025-10-26 02:30 Europe/Berlin")
        .assertExit(CommandExitCode.NOT_CONFIRMED.code());
    assertThat(server.writes()).isEmpty();

    restore("n\ny\n", "2025-10-26 02:30 Europe/Berlin").assertExit(0, "Do you mean");
    assertThat(server.writes()).singleElement().asString().contains("2025-10-26T02:30:00+01:00");
  }

  @Test
  void leavesARelativeTimeToTheServersClock() throws Exception {
    restore(null, "10 minutes ago").assertExit(0);

    assertThat(server.writes()).singleElement().asString().contains("10 minutes ago");
  }
}
