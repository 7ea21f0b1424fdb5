package io.sampo.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.control.coordinator.CollectionSupervisorShardRegion;
import io.sampo.cluster.control.formation.RaftDowningProvider;
import io.sampo.cluster.wire.ControlPortGuard;
import io.sampo.cluster.wire.NetworkSettings;
import io.sampo.storage.io.CpuQuota;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;

/**
 * Builds the configuration of the actor systems: library defaults, then {@code application.conf},
 * then values derived from the node's settings.
 */
public final class PekkoConfig {
  /** The interval of a singleton's hand-over retries, and the delay of the first periodic tasks. */
  private static final String CLUSTER_TICK = "200ms";

  /**
   * The interval of gossip and leader actions. It can be long, because {@code GossipAccelerator}
   * runs them until all members agree.
   */
  private static final String GOSSIP = "5s";

  /** Reconnect interval; short, so that peers that start together find each other quickly. */
  private static final String RECONNECT_INTERVAL = "200ms";

  /** The actor paths that remote peers may address in Pekko's untrusted mode. */
  private static final List<String> TRUSTED_PATHS =
      List.of(
          "/system/cluster/core/daemon",
          "/system/cluster/heartbeatReceiver",
          "/system/remote-watcher",
          "/system/singletonManagerbalancer",
          "/system/singletonManagerbalancer/balancer",
          "/system/singletonManagercoordinator",
          "/system/singletonManagercoordinator/coordinator");

  private static final String SERIALIZERS = "pekko.actor.serializers";
  private static final String BINDINGS = "pekko.actor.serialization-bindings";

  /**
   * Unused Pekko serializers to remove from the configuration. Otherwise, every actor system would
   * instantiate them at startup.
   */
  private static final Set<String> UNUSED_SERIALIZERS =
      Set.of(
          "daemon-create",
          "pekko-cluster-client",
          "pekko-pubsub",
          "pekko-stream-ref",
          "reliable-delivery",
          "replicated-event-sourcing");

  /** The base configuration, loaded once for both actor systems of a peer. */
  private static final Config BASE = without(UNUSED_SERIALIZERS, ConfigFactory.load());

  private PekkoConfig() {}

  /** Returns the control plane's actor system setup, whose port admits only members. */
  public static ActorSystemSetup setup(
      Config control, NetworkSettings network, ControlPortGuard guard) {
    return ActorSystemSetup.create(
        BootstrapSetup.create(control),
        SSLEngineProviderSetup.create(
            _ -> new ControlPortEngineProvider(guard, network.auth(), network.security())));
  }

  /** Returns the base configuration of all libraries. */
  static Config base() {
    return BASE;
  }

  /** Returns the configuration of the data plane's actor system, which uses no remoting. */
  public static Config data(NodeSettings settings) {
    var own = local(settings);

    var dispatcher = "pekko.actor.default-dispatcher";

    own.put(dispatcher + ".executor", LazyWakeupForkJoinPool.Configurator.class.getName());
    // Enough threads that parsing a few large requests does not delay all others.
    own.put(dispatcher + ".fork-join-executor.parallelism-min", 4);
    return compose(own, BASE);
  }

  /**
   * Returns the configuration of the control plane's actor system. That actor system is recreated
   * each time this peer rejoins the Pekko cluster.
   *
   * @param host the address at which other peers reach it
   * @param port 0 selects a free port
   */
  public static Config control(NodeSettings settings, String host, int port) {
    var own = local(settings);
    own.put("pekko.actor.provider", "cluster");
    own.putAll(artery(settings, host, port));
    own.put("pekko.cluster.seed-nodes", List.of());
    own.put("pekko.cluster.downing-provider-class", RaftDowningProvider.class.getName());
    own.put("pekko.cluster.run-coordinated-shutdown-when-down", "on");
    own.put("pekko.cluster.jmx.enabled", "off");
    own.put("pekko.cluster.log-info", "on");
    own.put("pekko.cluster.log-info-verbose", "off");
    for (var tick : List.of("periodic-tasks-initial-delay", "singleton.hand-over-retry-interval")) {
      own.put("pekko.cluster." + tick, CLUSTER_TICK);
    }
    // A proxy looks for its singleton only during failover.
    own.put("pekko.cluster.singleton-proxy.singleton-identification-interval", "50ms");
    // If a singleton's previous host fails while leaving, the retries must last until that failure
    // is detected. With Pekko's default of 15, the singleton manager would crash before then.
    own.put("pekko.cluster.singleton.min-number-of-hand-over-retries", 40);
    own.put("pekko.cluster.gossip-interval", GOSSIP);
    own.put("pekko.cluster.leader-actions-interval", GOSSIP);
    // Pekko counts leader actions to time this status, so it would set it within a few fast ticks.
    own.put("pekko.cluster.allow-weakly-up-members", "off");
    // This can be long, because Sampo's own heartbeats detect most failures. Pekko's matter only
    // for members that this peer has never heard from.
    own.put("pekko.cluster.failure-detector.heartbeat-interval", "2s");
    // Pekko's default, which a peer with a fraction of a core would exceed while it compiles.
    own.put(
        "pekko.cluster.failure-detector.acceptable-heartbeat-pause",
        millis(CpuQuota.OWN.stretch(Duration.ofSeconds(3))));
    // With a shorter tick than the main scheduler's, Pekko would start a second scheduler.
    own.put("pekko.cluster.scheduler.tick-duration", "50ms");
    return compose(
        own, BASE.getConfig(CollectionSupervisorShardRegion.CONFIG_PATH).withFallback(BASE));
  }

  private static Map<String, Object> local(NodeSettings settings) {
    var own = new HashMap<String, Object>();
    own.put("pekko.loglevel", pekkoLevel(LogKeys.level(settings.config())));
    own.put("sampo.journal.dir", settings.storagePath().resolve("journal").toString());
    // Flushed WAL is retained only for other replicas to catch up, so a standalone node needs none.
    own.put(
        "sampo.journal.history-bytes",
        settings.get(ClusterKeys.ENABLED) ? settings.get(StorageKeys.WAL_HISTORY_BYTES) : 0L);
    own.put("sampo.journal.changes-bytes", settings.get(StorageKeys.WAL_CHANGES_BYTES));
    own.put("sampo.journal.fsync", settings.get(StorageKeys.WAL_FSYNC));
    return own;
  }

  private static Map<String, Object> artery(NodeSettings settings, String host, int port) {
    var own = new HashMap<String, Object>();
    own.put("pekko.actor.allow-java-serialization", "off");
    own.put("pekko.coordinated-shutdown.exit-jvm", "off");
    own.put("pekko.coordinated-shutdown.run-by-actor-system-terminate", "off");
    own.put("pekko.remote.deployment.enable-allow-list", "on");
    own.put("pekko.remote.deployment.allowed-actor-classes", List.of());
    // The connections to the control plane's port. A member needs about six.
    own.put("pekko.io.tcp.max-channels", 512);
    own.put("pekko.io.dns.inet-address.provider-object", ControlDnsProvider.class.getName());
    var artery = "pekko.remote.artery.";
    // Untrusted mode drops PoisonPill, Kill and system messages, which singletons do not rely on.
    own.put(artery + "untrusted-mode", "on");
    own.put(
        artery + "trusted-selection-paths",
        Stream.concat(TRUSTED_PATHS.stream(), CollectionSupervisorShardRegion.REMOTE_PATHS.stream())
            .toList());
    // Only this transport lets an engine see a connection's first bytes. It need not encrypt.
    own.put(artery + "transport", "tls-tcp");
    own.put(artery + "canonical.hostname", ControlHostNames.escape(host));
    own.put(artery + "canonical.port", port);
    own.put(artery + "bind.hostname", settings.peerHost());
    own.put("pekko.actor.deployment.\"/IO-TCP\".mailbox", "sampo.bind-mailbox");
    own.put("sampo.bind-mailbox.mailbox-type", ControlBindMailbox.class.getName());
    own.put(artery + "bind.port", port);
    own.put(artery + "bind.bind-timeout", "30s"); // the default is too short on a busy machine
    // A frame must hold the largest coordinator command.
    own.put(artery + "advanced.maximum-frame-size", "1 MiB");
    // Use one inbound lane. Frames decode quickly, and more lanes would add a thread handoff.
    own.put(artery + "advanced.inbound-lanes", 1);
    for (var names : List.of("actor-refs", "manifests")) {
      // Disable compression, because there are too few messages to benefit from it.
      own.put(artery + "advanced.compression." + names + ".max", "off");
    }
    own.put(artery + "advanced.handshake-retry-interval", RECONNECT_INTERVAL);
    // This can be long, because a restarted peer initiates a handshake itself.
    own.put(artery + "advanced.inject-handshake-interval", "10s");
    own.put(artery + "advanced.tcp.outbound-restart-backoff", RECONNECT_INTERVAL);
    own.put(
        artery + "advanced.tcp.connection-timeout",
        millis(settings.get(ClusterKeys.CONNECTION_TIMEOUT)));
    return own;
  }

  private static String millis(Duration duration) {
    return duration.toMillis() + "ms";
  }

  private static Config compose(Map<String, Object> own, Config base) {
    return ConfigFactory.parseMap(own).withFallback(base);
  }

  private static Config without(Set<String> unused, Config config) {
    var serializers = config.getObject(SERIALIZERS);
    for (var name : unused) {
      serializers = serializers.withoutKey(name);
    }
    var bindings = config.getObject(BINDINGS);
    for (var binding : config.getObject(BINDINGS).entrySet()) {
      if (unused.contains(String.valueOf(binding.getValue().unwrapped()))) {
        bindings = bindings.withoutKey(binding.getKey());
      }
    }
    return config.withValue(SERIALIZERS, serializers).withValue(BINDINGS, bindings);
  }

  private static String pekkoLevel(String level) {
    return switch (level) {
      case "WARN" -> "WARNING";
      case "TRACE" -> "DEBUG";
      default -> level;
    };
  }
}
