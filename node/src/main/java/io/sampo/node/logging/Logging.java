package io.sampo.node.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.sampo.runtime.settings.NodeConfig;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Configures Logback in code, because parsing XML would slow down every start. Nothing is logged
 * until {@link #configure} is called.
 */
public final class Logging extends ContextAwareBase implements Configurator {
  /** Called by Logback through its service loader. */
  public Logging() {}

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).setLevel(Level.OFF);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /** Starts logging. Called once, before anything else logs. */
  public static void configure(NodeConfig config) {
    var context = (LoggerContext) LoggerFactory.getILoggerFactory();
    control(config).start();
    // Pekko logs a stack trace if the control port is in use; startup reports that in one line.
    context.getLogger("org.apache.pekko.io.TcpListener").setLevel(Level.OFF);
    // Pekko warns about a missing snapshot store, which replicas do not use.
    context.getLogger("org.apache.pekko.persistence.Persistence").setLevel(Level.ERROR);
    for (var chatty :
        List.of(
            "org.apache.pekko.event.slf4j.Slf4jLogger",
            "org.apache.pekko.cluster",
            "org.apache.pekko.actor.CoordinatedShutdown")) {
      context.getLogger(chatty).setLevel(Level.WARN);
    }
    // Cluster Sharding logs each retry to a slow peer. Sampo has its own warning for that.
    context
        .getLogger("org.apache.pekko.cluster.sharding.DDataShardCoordinator")
        .setLevel(Level.OFF);
    // MicroRaft warns about routine elections and membership changes, which Sampo logs itself.
    context.getLogger("io.microraft").setLevel(Level.ERROR);
    // Sampo logs an unreachable peer once; these would log every connection attempt.
    context.getLogger("org.apache.pekko.remote").setLevel(Level.ERROR);
    context.getLogger("org.apache.pekko.stream.Materializer").setLevel(Level.ERROR);
    context.addTurboFilter(new BrokenResponseFilter());
    context.addTurboFilter(new QuietThreadsFilter());
    // Microsoft's libraries log each error that they throw, with the signatures that it quotes.
    context.getLogger("com.azure").setLevel(Level.OFF);
    context.getLogger("com.microsoft.aad").setLevel(Level.OFF);
  }

  /**
   * Returns a handle for changing the log settings at run time. {@code config} is the one with
   * which logging was started.
   */
  public static LogbackRuntimeConfigurator control(NodeConfig config) {
    return new LogbackRuntimeConfigurator(
        (LoggerContext) LoggerFactory.getILoggerFactory(), config);
  }

  /** Flushes the buffers and closes the log file. */
  public static void stop() {
    ((LoggerContext) LoggerFactory.getILoggerFactory()).stop();
  }
}
