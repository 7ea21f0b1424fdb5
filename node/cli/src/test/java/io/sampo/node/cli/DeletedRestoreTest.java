package io.sampo.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.cli.admin.ScriptedServer;
import io.sampo.node.cli.failure.CommandExitCode;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which deletion {@code sampo restore --deleted} picks. */
class DeletedRestoreTest {
  @AutoClose private final ScriptedServer server = new ScriptedServer();

  @BeforeEach
  void listDeletions() {
    var times = "'deleted_at': '2026-03-01T14:05:00Z', 'expires_at': '2026-03-02T14:05:00Z'";
    server.results(
        "GET /deleted",
        "[{'id': 10, 'collection': 'c', 'shard_key': '5', %s}, {'id': 9, 'collection': 'c', 'shard_key': 'ann', %1$s}, {'id': 8, 'collection': 'c', 'shard_key': 5, %1$s}, {'id': 7, 'collection': 'c', %1$s}, {'id': 3, 'collection': 'c', %1$s}]"
            .formatted(times));
    for (int id : new int[] {10, 9, 8, 7, 3}) {
      server.results("POST /deleted/" + id + "/restore", "true");
      server.results("DELETE /deleted/" + id, "true");
    }
  }

  private CommandRun restore(String arguments) throws InterruptedException {
    return CommandRun.typing(
        null, Map.of("SAMPO_URL", server.url().toString()), ("restore " + arguments).split(" "));
  }

  @ParameterizedTest
  @CsvSource({
    "c --deleted, /deleted/7/restore?as=c",
    "3 --deleted --as a&b, /deleted/3/restore?as=a%26b",
    "c --deleted --shard-key ann, /deleted/9/restore?as=c",
    "c --deleted --shard-key 5, /deleted/8/restore?as=c",
    "c --deleted --shard-key \"5\", /deleted/10/restore?as=c",
    "c --deleted --shard-key 5 --purge --yes, DELETE /deleted/8",
    "c --deleted --shard-key ann --purge --yes, DELETE /deleted/9"
  })
  void actsOnTheNewestMatch(String arguments, String request) throws Exception {
    restore(arguments).assertExit(0);

    assertThat(server.writes()).singleElement().asString().contains(request);
  }

  @ParameterizedTest
  @CsvSource({
    "other --deleted, 1, No deletion of",
    "c --deleted --shard-key bob, 1, key bob",
    "--deleted --purge, 2, Name one collection",
    "c d --deleted, 2, at most one collection",
    "c --deleted --status, 2, Pass one of",
    "c --purge, 2, --deleted"
  })
  void changesNothingOtherwise(String arguments, int exitCode, String text) throws Exception {
    restore(arguments).assertExit(exitCode, text);

    assertThat(server.writes()).isEmpty();
  }

  @Test
  void listsWhatIsKept() throws Exception {
    assertThat(restore("--deleted").assertExit(0).out()).contains("\"ann\"", "2026-03-02");
  }

  @Test
  void purgesAllOfACollectionOnlyAfterAConfirmation() throws Exception {
    restore("c --deleted --purge").assertExit(CommandExitCode.NOT_CONFIRMED.code());
    assertThat(server.writes()).isEmpty();

    restore("c --deleted --purge --yes").assertExit(0);
    assertThat(server.writes()).hasSize(5);
  }
}
