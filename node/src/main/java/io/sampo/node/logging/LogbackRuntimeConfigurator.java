package io.sampo.node.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.recovery.ResilientFileOutputStream;
import ch.qos.logback.core.spi.FilterReply;
import ch.qos.logback.core.util.FileUtil;
import io.sampo.cluster.api.monitoring.LogFilter;
import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator;
import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator.Output;
import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator.Settings;
import io.sampo.node.config.LogKeys;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.storage.model.RejectedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Manages Logback's console and file appenders, and replaces them when the log settings change. */
public final class LogbackRuntimeConfigurator implements RuntimeLoggingConfigurator {
  private static final String CONSOLE = "console";
  private static final String DISK = "disk";

  private final LoggerContext context;
  private final Logger root;
  private final Path file;
  private Settings settings;

  /** Records the configured log settings. {@link #start} applies them. */
  LogbackRuntimeConfigurator(LoggerContext context, NodeConfig config) {
    this.context = context;
    root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    file = LogKeys.file(config);
    var level = LogKeys.level(config);
    var diskLevel = config.get(LogKeys.DISK_LEVEL).orElse(level);
    settings =
        new Settings(
            new Output(LogFilter.parse(level), config.get(LogKeys.FORMAT)),
            config.get(LogKeys.DISK_ENABLED),
            new Output(LogFilter.parse(diskLevel), config.get(LogKeys.DISK_FORMAT)));
  }

  /**
   * Applies the configured log settings. If the log file cannot be opened, logs a warning and
   * continues with the console only.
   */
  synchronized void start() {
    try {
      apply(settings);
    } catch (RejectedException e) {
      apply(new Settings(settings.console(), false, settings.disk()));
      context
          .getLogger(LogbackRuntimeConfigurator.class)
          .warn("Logging only to the console. {}", e.getMessage());
    }
  }

  @Override
  public synchronized Settings settings() {
    // The log file has no appender if it could not be opened at startup.
    return new Settings(settings.console(), root.getAppender(DISK) != null, settings.disk());
  }

  @Override
  public Path file() {
    return file;
  }

  @Override
  public synchronized void update(UnaryOperator<Settings> change) {
    apply(change.apply(settings()));
    context
        .getLogger(LogbackRuntimeConfigurator.class)
        .info(
            "Logging changed: console {}, file {}",
            settings.console().filter(),
            settings.diskEnabled() ? settings.disk().filter() : "OFF");
  }

  private void apply(Settings next) {
    var levels = next.console().filter().levels();
    var replaced =
        Stream.of(CONSOLE, DISK).map(root::getAppender).filter(Objects::nonNull).toList();
    if (next.diskEnabled()) {
      root.addAppender(openFile(next.disk()));
      levels = Stream.concat(levels, next.disk().filter().levels());
    }
    root.addAppender(started(new ConsoleAppender<>(), CONSOLE, next.console()));
    // Detach the old appenders last: a concurrent line may appear twice, but none is lost.
    for (var appender : replaced) {
      root.detachAppender(appender);
      appender.stop();
    }
    root.setLevel(logback(levels.min(Comparator.naturalOrder()).orElseThrow()));
    // Below INFO these libraries log every frame, which would bury Sampo's own debug output.
    // The AWS SDK also logs the requests that it signs, with their session token.
    for (var library : List.of("org.apache.pekko", "io.grpc", "software.amazon.awssdk")) {
      context.getLogger(library).setLevel(root.isDebugEnabled() ? Level.INFO : null);
    }
    settings = next;
  }

  /**
   * Opens the log file with a stream appender. A {@link FileAppender} is not used, because it
   * refuses to start while the previous appender has the same file open.
   */
  private OutputStreamAppender<ILoggingEvent> openFile(Output output) {
    var appender = new OutputStreamAppender<ILoggingEvent>();
    appender.setContext(context);
    try {
      FileUtil.createMissingParentDirectories(file.toFile());
      var stream =
          new ResilientFileOutputStream(file.toFile(), true, FileAppender.DEFAULT_BUFFER_SIZE);
      stream.setContext(context);
      appender.setOutputStream(stream);
    } catch (IOException e) {
      throw RejectedException.internal("cannot open the log file " + e.getMessage());
    }
    return started(appender, DISK, output);
  }

  private OutputStreamAppender<ILoggingEvent> started(
      OutputStreamAppender<ILoggingEvent> appender, String name, Output output) {
    var encoder = new LogEncoder(output.format());
    encoder.setContext(context);
    encoder.start();
    appender.setContext(context);
    appender.setName(name);
    appender.setEncoder(encoder);
    appender.addFilter(
        new Filter<>() {
          @Override
          public FilterReply decide(ILoggingEvent event) {
            var threshold = logback(output.filter().levelOf(event.getLoggerName()));
            return event.getLevel().isGreaterOrEqual(threshold)
                ? FilterReply.NEUTRAL
                : FilterReply.DENY;
          }
        });
    appender.start();
    return appender;
  }

  private static Level logback(LogFilter.Level level) {
    return Level.toLevel(level.name());
  }
}
