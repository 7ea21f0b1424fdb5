package io.sampo.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckoutFoldersTest {
  @TempDir Path checkout;

  @BeforeEach
  void createModule() throws IOException {
    Files.createDirectories(checkout.resolve("storage/engine/src/main/java/io/sampo"));
    Files.createFile(checkout.resolve("storage/pom.xml"));
  }

  @Test
  void dataAndLogsGoToAFolderOfTheirOwn() {
    var loaded = load(Map.of());

    var data = checkout.resolve("data");
    var config = loaded.settings().config();
    assertThat(loaded.settings().storagePath()).isEqualTo(data);
    assertThat(config.path(AuditKeys.DIR)).isEqualTo(data.resolve("audit"));
    assertThat(LogKeys.file(config)).isEqualTo(data.resolve("sampo.log"));
    assertThat(loaded.notes()).anyMatch(note -> note.contains(data.toString()));
  }

  @Test
  void dataThatAreAlreadyInTheModuleStayInUse() throws IOException {
    Files.createDirectory(checkout.resolve("storage/collections"));

    var settings = load(Map.of()).settings();

    assertThat(settings.storagePath()).isEqualTo(checkout.resolve("storage"));
    assertThat(settings.config().path(AuditKeys.DIR)).isEqualTo(checkout.resolve("storage/audit"));
  }

  @Test
  void aConfiguredFolderWins() {
    var loaded = load(Map.of("QDRANT__STORAGE__STORAGE_PATH", "mine"));

    assertThat(loaded.settings().storagePath()).isEqualTo(checkout.resolve("mine"));
    assertThat(loaded.notes()).noneMatch(note -> note.contains("source"));
  }

  @Test
  void anotherProjectsModuleKeepsTheDefault() throws IOException {
    Files.delete(checkout.resolve("storage/engine/src/main/java/io/sampo"));

    assertThat(load(Map.of()).settings().storagePath()).isEqualTo(checkout.resolve("storage"));
  }

  private ConfigLoadResult.Valid load(Map<String, String> environment) {
    return (ConfigLoadResult.Valid) ConfigLoader.load(checkout, environment, Optional.empty());
  }
}
