package io.sampo.node;

import ch.qos.logback.core.AsyncAppenderBase;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.ContextBase;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.EncoderBase;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.TimeBasedRollingPolicy;
import io.sampo.cluster.api.access.AuditEntry;
import io.sampo.cluster.api.access.AuditEvent;
import io.sampo.cluster.api.access.AuditLog;
import io.sampo.cluster.api.access.AuditQuery;
import io.sampo.node.config.ServiceSettings;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Writes the audit log as JSON lines, to the console or to one file per day or hour. A request
 * blocks only if the queue of unwritten lines is full. Thread-safe.
 */
final class JsonAuditLog implements AuditLog {
  private static final int MAX_WAITING = 1024;

  private final ServiceSettings.Audit settings;
  private final InstantSource clock;
  private final AuditLineEncoder encoder;
  private final ContextBase context = new ContextBase();
  private final List<AsyncAppenderBase<byte[]>> queues = new ArrayList<>();

  private JsonAuditLog(ServiceSettings.Audit settings, InstantSource clock) {
    this.settings = settings;
    this.clock = clock;
    encoder = new AuditLineEncoder(settings);
  }

  /** Starts the writers, and creates the directory if files are written. */
  static JsonAuditLog open(ServiceSettings.Audit settings, InstantSource clock)
      throws StartFailure {
    var log = new JsonAuditLog(settings, clock);
    switch (settings.output()) {
      case FILE -> log.start(log.files());
      case STDOUT -> log.start(console("System.out"));
      case STDERR -> log.start(console("System.err"));
      case BOTH -> {
        log.start(log.files());
        log.start(console("System.out"));
      }
    }
    return log;
  }

  private static ConsoleAppender<byte[]> console(String target) {
    var console = new ConsoleAppender<byte[]>();
    console.setTarget(target);
    return console;
  }

  private RollingFileAppender<byte[]> files() throws StartFailure {
    try {
      Files.createDirectories(settings.folder());
    } catch (IOException e) {
      throw new StartFailure("The folder of audit.dir cannot be made: " + e, e);
    }
    if (!Files.isWritable(settings.folder())) {
      throw new StartFailure("Nothing can be written to audit.dir, " + settings.folder());
    }
    var files = new RollingFileAppender<byte[]>();
    var rolling = new TimeBasedRollingPolicy<byte[]>();
    rolling.setContext(context);
    rolling.setParent(files);
    rolling.setFileNamePattern(
        settings
            .folder()
            .resolve(
                "audit.%d{" + (settings.hourly() ? "yyyy-MM-dd-HH" : "yyyy-MM-dd") + ", UTC}.log")
            .toString());
    // Logback counts only archived files, and 0 means that all are kept.
    rolling.setMaxHistory(settings.mostFiles() == 0 ? 0 : Math.max(settings.mostFiles() - 1, 1));
    rolling.setCleanHistoryOnStart(true);
    rolling.start();
    files.setRollingPolicy(rolling);
    return files;
  }

  private void start(OutputStreamAppender<byte[]> output) {
    output.setContext(context);
    output.setName("audit");
    output.setEncoder(new Bytes());
    output.start();
    var queue = new AsyncAppenderBase<byte[]>();
    queue.setContext(context);
    queue.setName("audit-queue");
    queue.setQueueSize(MAX_WAITING);
    queue.addAppender(output);
    queue.start();
    queues.add(queue);
  }

  @Override
  public boolean isKept() {
    return true;
  }

  @Override
  public void record(AuditEvent event) {
    var line = encoder.encode(event, clock.instant());
    queues.forEach(queue -> queue.doAppend(line));
  }

  @Override
  public List<AuditEntry> search(AuditQuery query, Deadline deadline) {
    if (!settings.output().hasFiles()) {
      throw new RejectedException(
          new Rejection.BadRequest(
              "The audit log can only be searched if audit.output is file or both"));
    }
    return AuditFileSearch.search(settings.folder(), query, deadline);
  }

  @Override
  public OptionalLong bytes() {
    try (var all = Files.list(settings.folder())) {
      return OptionalLong.of(all.mapToLong(file -> file.toFile().length()).sum());
    } catch (IOException _) {
      return OptionalLong.empty();
    }
  }

  /** Flushes the queued lines, waiting at most one second per output. */
  @Override
  public void close() {
    queues.forEach(AsyncAppenderBase::stop); // this also stops the wrapped appenders
    context.stop();
  }

  /** A pass-through encoder; lines are already formatted on the request's thread. */
  private static final class Bytes extends EncoderBase<byte[]> {
    private static final byte[] NOTHING = {};

    @Override
    public byte[] headerBytes() {
      return NOTHING;
    }

    @Override
    public byte[] encode(byte[] line) {
      return line;
    }

    @Override
    public byte[] footerBytes() {
      return NOTHING;
    }
  }
}
