package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartAdviceTest {
  @Test
  void aSlowStartDoesNotAdviseGivingUpTheData(@TempDir Path folder) {
    var loaded = (ConfigLoadResult.Valid) ConfigLoader.load(folder, Map.of(), Optional.empty());

    var failure =
        Node.unreadable(loaded.settings(), new CompletionException(new TimeoutException()));

    assertThat(failure.getMessage()).contains("Start again").doesNotContain("move it", "null");
  }
}
