package io.sampo.node;

import static io.sampo.node.StandbyTest.VECTORS;
import static io.sampo.node.StandbyTest.upsert;
import static io.sampo.node.TestSite.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A standby whose source returns on an older volume. In JSON, ' is a double quote. */
@Tag("long")
@Timeout(180)
class StandbyRollbackTest {
  @TempDir Path folder = Path.of(".");
  private TestSite east = new TestSite(folder, 0);
  private TestSite west = new TestSite(folder, 0);

  /** Follows a collection of three points, and copies the primary's volume. */
  @BeforeEach
  void start() throws Exception {
    east = new TestSite(folder.resolve("east"), 1);
    west = new TestSite(folder.resolve("west"), 1);
    west.addRemote("EAST", east, TestSite.KEY);
    east.addRemote("WEST", west, TestSite.KEY);
    east.start();
    west.start();
    east.call("PUT /collections/c", "{" + VECTORS + "}");
    upsert(east, 0, 3);
    west.sampo("follow", "east").assertExit(0);
    east.stop(0);
    try (var files = Files.walk(volume())) {
      for (var file : files.toList()) {
        Files.copy(file, folder.resolve("copy").resolve(volume().relativize(file)));
      }
    }
    east.start(0);
  }

  @AfterEach
  void stop() {
    west.close();
    east.close();
  }

  private Path volume() {
    return folder.resolve("east/peer-0/storage");
  }

  private void replaceVolume() throws IOException {
    Files.move(volume(), folder.resolve("lost"));
    Files.move(folder.resolve("copy"), volume());
  }

  private void rollBack() throws Exception {
    east.stop(0);
    replaceVolume();
    east.start(0);
  }

  @Test
  void keepsALostVectorUntilItIsExported() throws Exception {
    east.call(
        "PUT /collections/c/vectors/w?wait=true", "{'dense': {'size': 1, 'distance': 'Dot'}}");
    east.call(
        "PUT /collections/c/points/vectors?wait=true",
        "{'points': [{'id': 1, 'vector': {'w': [7]}}]}");
    var lost = east.points("c");
    await(() -> west.points("c").equals(lost));

    rollBack();

    west.awaitState("c", "diverged");
    assertThat(west.points("c")).isEqualTo(lost);
    west.sampo("status").assertExit(7);
    west.sampo("follow", "east", "--export", folder.resolve("saved").toString()).assertExit(0);
    assertThat(folder.resolve("saved/c-1.jsonl")).content().contains("\"w\":[7.0]");
    upsert(east, 3, 4);
    west.awaitEqual("c");
  }

  @Test
  void keepsLostPointsAcrossItsOwnRestartAndCanBePromoted() throws Exception {
    upsert(east, 3, 5);
    await(() -> west.points("c").size() == 5);
    east.stop(0);
    await(() -> west.copy("c").has("error"));
    west.stop(0);
    replaceVolume();
    east.start(0);
    upsert(east, 10, 11);
    west.start(0);

    west.awaitState("c", "diverged");
    west.sampo("promote", "--yes").assertExit(0);
    east.sampo("follow", "west", "--export", folder.resolve("saved").toString()).assertExit(0);

    assertThat(folder.resolve("saved/c-1.jsonl")).content().contains("\"id\":10,");
    assertThat(east.points("c")).isEqualTo(west.points("c")).hasSize(5);
  }

  @Test
  void followsOnIfNoWriteWasLost() throws Exception {
    for (var field : "a b c d e f".split(" ", -1)) {
      east.call(
          "PUT /collections/c/index?wait=true",
          "{'field_name': '" + field + "', 'field_schema': 'integer'}");
    }
    await(() -> west.call("GET /collections/c", "").path("payload_schema").size() == 6);
    var id = east.call("POST /standby/feed", "{'kind': 'list'}").at("/collections/0/id");
    var head = east.call("POST /standby/feed", "{'kind': 'open', 'collection': " + id + "}");

    rollBack();
    upsert(east, 3, 4);

    await(() -> west.points("c").size() == 4);
    assertThat(west.call("GET /collections/c", "").path("payload_schema")).isEmpty();
    var readOfEarlierRelease =
        "{'kind': 'read', 'known': {'cursor': " + head.path("cursor") + ", 'definition': ''}}";
    assertThat(east.expect(400, "POST /standby/feed", readOfEarlierRelease))
        .contains("0.6.0 or later");
  }
}
