package io.sampo.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.GeneratedPage;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Keeps the sample configuration and the configuration reference in step with the code. */
class ConfigReferenceTest {
  private static final Path SAMPLE = Path.of("../conf/config.yaml");

  @Test
  void sampleFileDescribesEveryImplementedKey() throws IOException {
    assertThat(new ConfigReference(SAMPLE).undescribedKeys())
        .as("keys that need an entry in conf/config.yaml, with a comment above it")
        .isEmpty();
  }

  @Test
  void referenceIsCurrent() throws IOException {
    GeneratedPage.assertCurrent("configuration.md", new ConfigReference(SAMPLE).markdown());
  }
}
