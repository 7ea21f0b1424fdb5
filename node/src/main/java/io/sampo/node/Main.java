package io.sampo.node;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.node.cli.OperatorCommands;
import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import io.sampo.node.config.NodeSettings;
import io.sampo.node.jvm.CarrierGuard;
import io.sampo.node.jvm.JdkDefaults;
import io.sampo.node.logging.Logging;
import io.sampo.node.network.HttpProxy;
import io.sampo.node.startup.ClusterArguments;
import io.sampo.node.startup.CommandLineArguments;
import io.sampo.node.startup.ExitCode;
import io.sampo.node.startup.ReadyMarkerFile;
import io.sampo.node.startup.StartFailure;
import io.sampo.node.startup.StartupSnapshotRestore;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/** The entry point: runs an operator command, or a node until a signal stops it. */
public final class Main {
  /**
   * What Qdrant's web framework logs. The Qdrant modules of Testcontainers for Python and Node.js
   * wait for it. The former waits for nothing else, so the node must serve requests by then.
   */
  private static final String QDRANT_STARTED = "Actix runtime found; starting in Actix runtime";

  private Main() {}

  /** Starts a node and returns; its actor system keeps the process alive. */
  public static void main(String[] arguments) throws InterruptedException {
    JdkDefaults.replace();
    HttpProxy.allowTunnelAuthentication();
    switch (CommandLineParser.parse(arguments, System.getenv())) {
      case CommandLineParser.Outcome.RunCommand() ->
          System.exit(OperatorCommands.run(arguments, ConfigCommand.class));
      case CommandLineParser.Outcome.PrintAndExit(var text) -> System.out.println(text);
      case CommandLineParser.Outcome.UsageError(var reason) -> {
        System.err.println(reason);
        System.exit(ExitCode.USAGE.number());
      }
      case CommandLineParser.Outcome.Start(var flags) -> {
        try {
          run(flags);
        } catch (InvalidPathException e) {
          System.err.printf(
              "Error: the path %s cannot be used: %s. A path beyond ASCII needs a UTF-8 locale,"
                  + " such as LC_ALL=C.UTF-8%n",
              e.getInput(), e.getReason());
          System.exit(ExitCode.FAILED.number());
        }
      }
    }
  }

  private static void run(CommandLineArguments arguments) {
    switch (ConfigLoader.load(
        Path.of("").toAbsolutePath(), System.getenv(), arguments.configPath())) {
      case ConfigLoadResult.Invalid(var faults) -> {
        faults.forEach(fault -> System.err.println("Error: " + fault));
        System.exit(ExitCode.FAILED.number());
      }
      case ConfigLoadResult.Valid usable -> {
        Logging.configure(usable.settings().config());
        start(arguments, usable);
      }
    }
  }

  private static void start(CommandLineArguments arguments, ConfigLoadResult.Valid loaded) {
    var log = LoggerFactory.getLogger(Main.class);
    log.info("Sampo {}, built from {}", Version.SAMPO, Version.commit());
    log.info("The JVM's warning about incubator modules is expected: Sampo uses the Vector API");
    if (ignoresAotCache()) {
      log.info(
          "This start is slow: the AOT cache does not fit the JVM's options, the jars or their"
              + " modification times");
    }
    loaded.notes().forEach(log::info);
    loaded.warnings().forEach(log::warn);
    loaded.errors().forEach(log::error);
    var _ = CarrierGuard.start();
    startNode(arguments, loaded.settings(), Shutdown.onSignal(), false);
  }

  private static void startNode(
      CommandLineArguments arguments, NodeSettings settings, Shutdown shutdown, boolean isRestart) {
    var log = LoggerFactory.getLogger(Main.class);
    var workingFolder = settings.config().workingFolder();
    var initFile = new ReadyMarkerFile(workingFolder, System.getenv());
    try {
      var snapshots =
          isRestart
              ? StartupSnapshotRestore.NONE
              : StartupSnapshotRestore.of(arguments, workingFolder);
      var cluster = ClusterArguments.of(arguments, settings.get(ClusterKeys.ENABLED));
      cluster.warnings().forEach(log::warn);
      initFile.remove();
      var pod = KubernetesPeerLauncher.of(settings, System.getenv());
      var node =
          pod.isPresent()
              ? pod.get().start(cluster, snapshots)
              : Node.start(settings, cluster, snapshots, null);
      shutdown.stops(node);
      node.onForked(() -> {
        if (shutdown.stopForRestart()) {
          startNode(arguments, settings, shutdown, true);
        }
      });
      // Write the ready marker file once the shards are loaded. The container's entrypoint starts
      // recovery mode only if the process crashes before this file exists.
      node.whenLoaded(initFile::write);
      log.info("Started. For compatibility with Testcontainers only: \"{}\"", QDRANT_STARTED);
    } catch (StartFailure e) {
      log.debug("Start failed", e);
      log.error("{}", e.reason());
      shutdown.exit(e.exitCode());
    } catch (RuntimeException e) {
      log.error("Start failed with an unexpected error", e);
      shutdown.exit(ExitCode.FAILED);
    }
  }

  /** Returns true if the launcher passed an AOT cache that the JVM is not using. */
  private static boolean ignoresAotCache() {
    return Boolean.getBoolean("sampo.aot")
        && !System.getProperty("java.vm.info", "").contains("sharing");
  }
}
