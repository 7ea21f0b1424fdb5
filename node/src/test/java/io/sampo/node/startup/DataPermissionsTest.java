package io.sampo.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.StartedNode;
import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataPermissionsTest {
  private static final String MODE = "unix:mode";

  @TempDir Path folder = Path.of(".");

  @Test
  void aStartClosesEveryFolderThatTheServerHasFilled() throws Exception {
    var variables =
        Map.of("QDRANT__AUDIT__ENABLED", "true", "QDRANT__AUDIT__DIR", "elsewhere/audit");
    var alone = new ClusterArguments(Optional.empty(), Optional.empty(), false, false, List.of());
    try (var node = StartedNode.start(folder, variables, alone)) {
      for (var route :
          List.of(
              "PUT /collections/Notes",
              "POST /collections/Notes/snapshots",
              "POST /collections/Notes/shards/0/snapshots",
              "POST /snapshots",
              "POST /backups")) {
        assertThat(node.send(route, "{}", "content-type", "application/json").statusCode())
            .as(route)
            .isEqualTo(200);
      }
    }
    openAll();

    StartedNode.start(folder, variables, alone).close();

    assertThat(modes("storage", "snapshots", "elsewhere/audit")).containsOnly("750");
    assertThat(modes("", "elsewhere")).containsOnly("755");
  }

  @Test
  void aFolderWithOtherUsesKeepsItsModeAndThoseOfItsOtherEntries() throws IOException {
    var own =
        new String[] {
          "shared/collections", "shared/journal", "shared/notes", "shared/backups/files"
        };
    create("shared/collections/c/0", "shared/journal/1", "shared/notes/a.snapshot");
    create("shared/backups/files/a", "shared/backups/mine.json", "shared/tmp/mine");
    create("shared/photos/cat.jpg", "shared/server.log", "shared/other.log");
    openAll();

    restrict(
        Map.of(
            "QDRANT__STORAGE__STORAGE_PATH", "shared",
            "QDRANT__STORAGE__SNAPSHOTS_PATH", "shared",
            "QDRANT__LOGGER__ON_DISK__LOG_FILE", "shared/server.log"));

    assertThat(modes(own)).containsOnly("750");
    assertThat(modes("shared/server.log")).containsOnly("640");
    assertThat(modes("shared", "shared/backups", "shared/tmp", "shared/photos"))
        .containsOnly("755");
    assertThat(modes("shared/other.log", "shared/backups/mine.json")).containsOnly("644");
  }

  @Test
  void theGroupKeepsItsRightsAndAStickyFolderStaysOpen() throws IOException {
    create("storage/collections/c/0", "snapshots/a.snapshot");
    openAll();
    Files.setAttribute(folder.resolve("storage"), MODE, 02775);
    Files.setAttribute(folder.resolve("snapshots"), MODE, 01777);

    restrict(Map.of());

    assertThat(modes("storage", "snapshots", "snapshots/a.snapshot"))
        .containsExactly("2770", "1777", "640");
  }

  @Test
  void linksAreFollowedToFoldersOnly() throws IOException {
    create("disk/journal/1", "storage/peer_id", "unrelated");
    openAll();
    Files.createSymbolicLink(folder.resolve("storage/journal"), folder.resolve("disk/journal"));
    Files.createSymbolicLink(folder.resolve("storage/sampo.log"), folder.resolve("unrelated"));

    restrict(Map.of());

    assertThat(modes("disk/journal", "disk", "unrelated")).containsExactly("750", "755", "644");
  }

  private void restrict(Map<String, String> variables) {
    var loaded = (ConfigLoadResult.Valid) ConfigLoader.load(folder, variables, Optional.empty());
    DataPermissions.restrict(loaded.settings().config());
  }

  private void create(String... files) throws IOException {
    for (var name : files) {
      Files.createDirectories(folder.resolve(name).getParent());
      Files.createFile(folder.resolve(name));
    }
  }

  /** Sets the modes that the usual umask gives. */
  private void openAll() throws IOException {
    try (var paths = Files.walk(folder)) {
      for (var path : paths.toList()) {
        Files.setAttribute(path, MODE, Files.isDirectory(path) ? 0755 : 0644);
      }
    }
  }

  private List<String> modes(String... names) throws IOException {
    var modes = new String[names.length];
    for (int i = 0; i < names.length; i++) {
      int mode = (int) Files.getAttribute(folder.resolve(names[i]), MODE);
      modes[i] = Integer.toOctalString(mode & 07777);
    }
    return List.of(modes);
  }
}
