package io.sampo.node.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.MissingNode;
import io.sampo.node.cli.admin.AdminException.Kind;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ResharderTest {
  private static final String READ = "GET /collections/c/cluster";
  private static final String WRITE = "POST /collections/c/cluster";
  private static final String RUNNING = "{'shard_count': 3, 'resharding_operations': [{}]}";

  private static final String ROLLBACK = "{'shard_count': 3, 'resharding_rollback': {}}";

  @AutoClose private final ScriptedServer server = new ScriptedServer();
  private final Resharder resharder =
      new Resharder(
          server.client(), new Poller(new VirtualTicker(), Duration.ofSeconds(20), _ -> {}), "c");

  private static String idle(int shards) {
    return "{'shard_count': " + shards + "}";
  }

  @Test
  void reachesTheTargetInOneOperation() throws Exception {
    server.results(READ, idle(2), idle(2), RUNNING, idle(8));
    server.results(WRITE, "true");

    assertThat(resharder.run(MissingNode.getInstance(), 8)).isTrue();
    assertThat(server.writes()).singleElement().asString().contains("\"shard_number\":8");
  }

  @Test
  void doesNotRepeatAStartWhoseResponseWasLost() throws Exception {
    server.results(READ, idle(2), idle(2), idle(3));
    server.error(WRITE, 408, "timed out");

    resharder.run(MissingNode.getInstance(), 3);

    assertThat(server.writes()).hasSize(1);
  }

  @Test
  void stopsWhenAStepIsAborted() {
    server.results(READ, idle(2), idle(2), RUNNING, idle(2));
    server.results(WRITE, "true");

    assertThatThrownBy(() -> resharder.run(MissingNode.getInstance(), 5))
        .hasFieldOrPropertyWithValue("kind", Kind.ABORTED);
    assertThat(server.writes()).hasSize(1);
  }

  @Test
  void abortsOnceAndWaitsForTheRollback() {
    server.results(READ, RUNNING, ROLLBACK);
    server.results(WRITE, "true");

    assertThatThrownBy(resharder::abort).isInstanceOf(AdminException.class);
    assertThatThrownBy(resharder::abort).isInstanceOf(AdminException.class);
    assertThat(server.writes()).hasSize(1);
  }

  @Test
  void startsOnlyAfterARollback() throws Exception {
    server.results(READ, ROLLBACK, ROLLBACK, idle(3), idle(3), idle(4));
    server.results(WRITE, "true");

    assertThat(resharder.run(MissingNode.getInstance(), 4)).isTrue();
  }
}
