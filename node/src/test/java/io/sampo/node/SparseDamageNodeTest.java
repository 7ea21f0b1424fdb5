package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the data that 0.3.0 damaged. {@code releases/README.md} lists the requests behind it. */
class SparseDamageNodeTest {
  private static final String A = "{\"indices\":[1,2],\"values\":[0.5,0.25]}";
  private static final String B = "{\"indices\":[7],\"values\":[2.0]}";
  private static final String C = "{\"indices\":[3,9],\"values\":[1.5,4.0]}";
  private static final String H = "{\"indices\":[900000000,1000000000],\"values\":[0.5,0.25]}";
  private static final String J = "{\"indices\":[950000000,1100000000],\"values\":[2.0,1.0]}";
  private static final String NONE = "";
  private static final List<String> EDITED = List.of(B, NONE, C, B, NONE, A, J, NONE, A, A);

  @TempDir Path folder;

  @BeforeEach
  void unpack() throws IOException {
    var archive = getClass().getResourceAsStream("/releases/0.3.0-sparse-damage.zip");
    try (var zip = new ZipInputStream(Objects.requireNonNull(archive))) {
      for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        var file = folder.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
  }

  /** Returns the sparse vectors in the order of the ids, and checks the rest of each point. */
  private static List<String> words(StartedNode node, String collection) throws Exception {
    var words = new ArrayList<String>();
    var route = "POST /collections/" + collection + "/points/scroll";
    for (var point :
        node.result(route, "{\"limit\": 1000, \"with_vector\": true}").path("points")) {
      int id = words.size() + 1;
      assertThat(point.path("id").asInt()).isEqualTo(id);
      assertThat(point.at("/payload/n").asInt()).isEqualTo(id);
      assertThat(point.at("/vector/meaning/1").asInt()).isEqualTo(id);
      words.add(point.at("/vector/words").toString());
    }
    return words;
  }

  /** Returns the points that each issue names. */
  private static Map<String, String> issues(StartedNode node) throws Exception {
    var issues = new TreeMap<String, String>();
    for (JsonNode issue : node.result("GET /issues", "").path("issues")) {
      var description = issue.path("description").asText();
      issues.put(issue.path("id").asText(), description.substring(description.indexOf('[')));
    }
    return issues;
  }

  private static Map<String, String> issuesOfAll(String repairedInEdited) {
    return Map.of(
        "DAMAGED_VECTORS/edited/words/REPAIRED", repairedInEdited,
        "DAMAGED_VECTORS/edited/words/REMOVED", "[8]",
        "DAMAGED_VECTORS/merged/words/REPAIRED", "[1, 2]",
        "DAMAGED_VECTORS/merged/words/REMOVED", "[3]",
        "DAMAGED_VECTORS/deleted/words/DOUBTFUL", "[1]");
  }

  private static void assertOthersAreRight(StartedNode node) throws Exception {
    assertThat(words(node, "merged")).hasSize(200).startsWith(B, C, NONE, H, A).endsWith(A);
    assertThat(words(node, "deleted")).containsExactly(A, A);
    assertThat(words(node, "healthy")).containsExactly(B, A);
    var query = "{\"using\": \"words\", \"query\": {\"indices\": [7], \"values\": [1]}}";
    assertThat(node.result("POST /collections/merged/points/query", query).findValuesAsText("id"))
        .containsExactly("1");
  }

  private void removeStorage() throws IOException {
    Files.move(folder.resolve("storage"), folder.resolve("unused"));
  }

  @Test
  void storedDataAreRepairedOnceAndCanBeBackedUp() throws Exception {
    var edited = new ArrayList<>(EDITED.subList(0, 8));
    edited.addAll(List.of(B, B));
    try (var node = StartedNode.start(folder, Map.of())) {
      assertThat(words(node, "edited")).isEqualTo(edited);
      assertOthersAreRight(node);
      assertThat(issues(node)).isEqualTo(issuesOfAll("[1, 2, 3, 4, 5, 7, 9]"));

      var backup = node.result("POST /backups", "{}").path("name").asText();
      node.result("POST /backups/" + backup + "/verify", "");
      node.result("DELETE /issues", "");
      assertThat(issues(node)).isEmpty();
    }
    try (var node = StartedNode.start(folder, Map.of())) {
      assertThat(words(node, "edited")).isEqualTo(edited);
      assertOthersAreRight(node);
      assertThat(issues(node)).isEmpty();
    }
  }

  @Test
  void aBackupIsRestoredAndOutlivesTheDeletionOfANewerOne() throws Exception {
    removeStorage();
    try (var node = StartedNode.start(folder, Map.of())) {
      var old = "/backups/" + node.result("GET /backups", "").findValuesAsText("name").getFirst();

      node.result("POST " + old + "/restore", "{}");

      assertThat(words(node, "edited")).isEqualTo(EDITED);
      assertOthersAreRight(node);
      assertThat(issues(node)).isEqualTo(issuesOfAll("[1, 2, 3, 4, 5, 7]"));
      node.result(
          "DELETE /backups/" + node.result("POST /backups", "{}").path("name").asText(), "");
      node.result("POST " + old + "/verify", "");
    }
  }

  @Test
  void aSnapshotIsRestored() throws Exception {
    removeStorage();
    var snapshot =
        folder.resolve("snapshots/edited/edited-4632717498035077-2026-12-29-23-16-50.snapshot");
    try (var node = StartedNode.start(folder, Map.of())) {
      node.result(
          "PUT /collections/copy/snapshots/recover",
          "{\"location\": \"" + snapshot.toUri() + "\"}");

      assertThat(words(node, "copy")).isEqualTo(EDITED);
      assertThat(issues(node))
          .isEqualTo(
              Map.of(
                  "DAMAGED_VECTORS/copy/words/REPAIRED", "[1, 2, 3, 4, 5, 7]",
                  "DAMAGED_VECTORS/copy/words/REMOVED", "[8]"));
    }
  }
}
