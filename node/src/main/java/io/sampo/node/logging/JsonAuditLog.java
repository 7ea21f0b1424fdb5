package io.sampo.node.logging;

import ch.qos.logback.core.AsyncAppenderBase;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.ContextBase;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.EchoEncoder;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.TimeBasedRollingPolicy;
import io.sampo.cluster.api.access.AuditEntry;
import io.sampo.cluster.api.access.AuditEvent;
import io.sampo.cluster.api.access.AuditLog;
import io.sampo.cluster.api.access.AuditQuery;
import io.sampo.node.config.AuditKeys;
import io.sampo.node.startup.StartFailure;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.shard.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Writes the audit log as JSON lines, to the console or to one file per day or hour. A request
 * blocks only if the queue of unwritten lines is full. Thread-safe.
 */
public final class JsonAuditLog implements AuditLog {
  private static final int MAX_WAITING = 1024;

  private final NodeConfig config;
  private final Path folder;
  private final InstantSource clock;
  private final AuditLineEncoder encoder;
  private final ContextBase context = new ContextBase();
  private final List<AsyncAppenderBase<byte[]>> queues = new ArrayList<>();

  private JsonAuditLog(NodeConfig config, InstantSource clock) {
    this.config = config;
    folder = config.path(AuditKeys.DIR);
    this.clock = clock;
    encoder = new AuditLineEncoder(config);
  }

  /** Starts the writers, and creates the directory if files are written. */
  public static JsonAuditLog open(NodeConfig config, InstantSource clock) throws StartFailure {
    var log = new JsonAuditLog(config, clock);
    switch (config.get(AuditKeys.OUTPUT)) {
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
      Files.createDirectories(folder);
    } catch (IOException e) {
      throw new StartFailure("The folder of " + AuditKeys.DIR + " cannot be made: " + e, e);
    }
    if (!Files.isWritable(folder)) {
      throw new StartFailure("Nothing can be written to " + AuditKeys.DIR + ", " + folder);
    }
    var files = new AuditFileAppender(config.get(AuditKeys.MAX_FILES));
    var rolling = new TimeBasedRollingPolicy<byte[]>();
    rolling.setContext(context);
    rolling.setParent(files);
    var period = config.get(AuditKeys.ROTATES_HOURLY) ? "yyyy-MM-dd-HH" : "yyyy-MM-dd";
    rolling.setFileNamePattern(folder.resolve("audit.%d{" + period + ", UTC}.log").toString());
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
    if (!config.get(AuditKeys.OUTPUT).hasFiles()) {
      throw RejectedException.badRequest(
          "The audit log can only be searched if " + AuditKeys.OUTPUT + " is file or both");
    }
    return AuditFileSearch.search(folder, query, deadline);
  }

  @Override
  public OptionalLong bytes() {
    try (var all = Files.list(folder)) {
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
  private static final class Bytes extends EchoEncoder<byte[]> {
    @Override
    public byte[] encode(byte[] line) {
      return line;
    }
  }
}
