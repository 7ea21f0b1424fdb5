package io.sampo.node.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator.Format;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LogEncoderTest {
  private static final String NAME = "a\nFORGED\r\u001b[2J\u0085\u2028";
  private static final String ESCAPED = "a\\nFORGED\\r\\u001b[2J\\u0085\\u2028";

  @Test
  void controlCharactersInMessageAndContextAreEscaped() {
    var line = encode(Format.TEXT, event("Created " + NAME, NAME));

    assertThat(line).endsWith(": Created " + ESCAPED + " {collection=" + ESCAPED + "}\n");
  }

  @Test
  void controlCharactersInExceptionsAreEscaped() {
    var failure = new IllegalStateException(NAME, new IllegalArgumentException(NAME));
    failure.addSuppressed(new ArithmeticException(NAME));
    var event = event("Failed", "c");
    event.setThrowableProxy(new ThrowableProxy(failure));

    var lines = encode(Format.TEXT, event).lines().skip(1);

    assertThat(lines.filter(line -> !line.startsWith("\t")))
        .containsExactly(
            "java.lang.IllegalStateException: " + ESCAPED,
            "Suppressed: java.lang.ArithmeticException: " + ESCAPED,
            "Caused by: java.lang.IllegalArgumentException: " + ESCAPED);
  }

  @ParameterizedTest
  @EnumSource
  void longTextIsAbbreviated(Format format) {
    var text = "x".repeat(1_000_000);
    var event = event(text, text);
    event.setThrowableProxy(new ThrowableProxy(new IllegalStateException(text)));

    assertThat(encode(format, event).length()).isLessThan(100_000);
  }

  private static LoggingEvent event(String message, String collection) {
    var event = new LoggingEvent();
    event.setLevel(Level.INFO);
    event.setLoggerName("test");
    event.setMessage(message);
    event.setMDCPropertyMap(Map.of("collection", collection));
    return event;
  }

  private static String encode(Format format, LoggingEvent event) {
    return new String(new LogEncoder(format).encode(event), UTF_8);
  }
}
