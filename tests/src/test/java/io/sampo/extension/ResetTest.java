package io.sampo.extension;

import static io.sampo.extension.Requests.call;
import static io.sampo.extension.Requests.collections;
import static io.sampo.extension.Requests.createCollection;
import static io.sampo.extension.Requests.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.junit.Sampo;
import io.sampo.junit.WithSampo;
import io.sampo.junit.process.ServerProcess;
import java.time.Duration;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@WithSampo(scope = Sampo.Scope.CLASS, settings = "service.api_key=" + Requests.KEY)
class ResetTest {
  /** A name with a space, a plus, a percent sign, a quote, a bracket and an umlaut. */
  private static final String ODD_NAME = "a%20b%2B%25'%5D%C3%A4";

  @RepeatedTest(2)
  void eachTestBeginsWithARunningAndEmptyNode(Sampo sampo) {
    var node = sampo.peer(0);
    assertThat(collections(node)).isEmpty();

    createCollection(node, ODD_NAME);
    node.pause();

    assertThat(node.isRunning()).isFalse();
  }

  @Test
  void deletesAliasesSnapshotsAndBackups(Sampo sampo) {
    var node = sampo.peer(0);
    createCollection(node, "birds");
    call(
        node,
        "POST",
        "/collections/aliases",
        """
        {"actions": [{"create_alias": {"collection_name": "birds", "alias_name": "animals"}}]}
        """);
    call(node, "POST", "/collections/birds/snapshots", "");
    call(node, "POST", "/collections/birds/shards/0/snapshots", "");
    call(node, "POST", "/snapshots", "");
    call(node, "POST", "/backups", "");
    call(node, "PUT", "/backups/schedules/daily", "{\"interval_sec\": 86400}");

    sampo.reset();

    createCollection(node, "birds");
    assertThat(get(node, "/aliases").path("aliases")).isEmpty();
    assertThat(get(node, "/collections/birds/snapshots")).isEmpty();
    assertThat(get(node, "/collections/birds/shards/0/snapshots")).isEmpty();
    assertThat(get(node, "/snapshots")).isEmpty();
    assertThat(get(node, "/backups")).isEmpty();
    assertThat(get(node, "/backups/schedules")).isEmpty();
  }

  @Test
  @Tag("extended")
  void deletesArchives(Sampo sampo) {
    var node = sampo.peer(0);
    createCollection(node, "birds");
    call(
        node,
        "PATCH",
        "/collections/birds",
        "{\"metadata\": {\"sampo_changes\": {\"retain_sec\": 3600}}}");
    assertThat(ServerProcess.poll(Duration.ofMinutes(2), () -> !get(node, "/archives").isEmpty()))
        .isTrue();

    sampo.reset();

    assertThat(get(node, "/archives")).isEmpty();
    assertThat(get(node, "/backups")).isEmpty();
  }

  @Test
  @Tag("extended")
  void restartKeepsTheDataAndResetRevivesAKilledNode(Sampo sampo) {
    var node = sampo.peer(0);
    createCollection(node, "birds");

    node.restart();
    assertThat(collections(node)).containsExactly("birds");

    node.kill();
    sampo.reset();
    assertThat(collections(node)).isEmpty();
  }
}
