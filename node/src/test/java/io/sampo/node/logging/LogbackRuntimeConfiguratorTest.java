package io.sampo.node.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import io.sampo.cluster.api.monitoring.LogFilter;
import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator;
import io.sampo.node.config.LogKeys;
import io.sampo.runtime.settings.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogbackRuntimeConfiguratorTest {
  private final LoggerContext context = new LoggerContext();

  private LogbackRuntimeConfigurator start(Path file) {
    context.setMDCAdapter(new LogbackMDCAdapter());
    context.start();
    var control =
        new LogbackRuntimeConfigurator(
            context,
            NodeConfig.DEFAULTS
                .with(LogKeys.LEVEL, "OFF")
                .with(LogKeys.DISK_ENABLED, true)
                .with(LogKeys.DISK_FILE, Optional.of(file.toString())));
    control.start();
    return control;
  }

  private static UnaryOperator<RuntimeLoggingConfigurator.Settings> toFile(String levels) {
    return old ->
        new RuntimeLoggingConfigurator.Settings(
            old.console(),
            true,
            new RuntimeLoggingConfigurator.Output(LogFilter.parse(levels), old.disk().format()));
  }

  @AfterEach
  void stop() {
    context.stop();
  }

  @Test
  void theLongestPrefixDecidesAndChangesAppendToTheSameFile(@TempDir Path folder)
      throws IOException {
    var control = start(folder.resolve("log"));

    for (var levels : List.of("warn,a=debug,a.b=off", "warn,c=trace")) {
      control.update(toFile(levels));
      List.of("a.a", "a.b", "c").forEach(name -> context.getLogger(name).debug("x"));
    }

    assertThat(Files.readAllLines(control.file()))
        .map(line -> line.split(" ", 2)[1])
        .containsExactly("DEBUG a.a: x", "DEBUG c: x");
  }

  @Test
  void debugOutputOmitsTheRequestsThatAwsSigns(@TempDir Path folder) throws IOException {
    var control = start(folder.resolve("log"));
    var signer = context.getLogger("software.amazon.awssdk.http.auth.aws.internal.signer");

    control.update(toFile("debug"));
    signer.debug("token");
    signer.info("notice");

    assertThat(control.file()).content().contains("notice").doesNotContain("token");
  }

  @Test
  void aFileThatCannotBeOpenedChangesNothing(@TempDir Path folder) {
    var control = start(folder);
    var before = control.settings();

    assertThatThrownBy(() -> control.update(toFile("debug")))
        .hasMessageContaining("cannot open the log file");
    assertThat(control.settings()).isEqualTo(before);
    assertThat(before.diskEnabled()).isFalse();
  }
}
