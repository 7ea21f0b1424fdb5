package io.sampo.node;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.peer.LocalNode;
import io.sampo.node.config.NodeSettings;
import io.sampo.node.config.PeerUri;
import io.sampo.node.pod.KubernetesStatefulSet;
import io.sampo.node.pod.PeerDiscovery;
import io.sampo.node.pod.Pod;
import io.sampo.node.pod.ScaleDownPeerDrainer;
import io.sampo.node.pod.StatefulSet;
import io.sampo.node.pod.TcpPodProber;
import io.sampo.node.startup.ClusterArguments;
import io.sampo.node.startup.StartFailure;
import io.sampo.node.startup.StartupSnapshotRestore;
import io.sampo.runtime.Ticker;
import io.sampo.storage.io.StorageException;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** Starts a peer whose address and bootstrap peer come from its Kubernetes StatefulSet. */
record KubernetesPeerLauncher(NodeSettings settings, Pod pod, StatefulSet set) {

  /** Returns the Kubernetes startup logic if {@code bin/pod} has started this process as a peer. */
  static Optional<KubernetesPeerLauncher> of(NodeSettings settings, Map<String, String> environment)
      throws StartFailure {
    if (!settings.get(ClusterKeys.ENABLED)
        || !"true".equals(environment.get("SAMPO_STATEFULSET"))) {
      return Optional.empty();
    }
    try {
      var pod = Pod.of(environment);
      return Optional.of(
          new KubernetesPeerLauncher(
              settings, pod, new KubernetesStatefulSet(pod.set(), environment)));
    } catch (IllegalArgumentException e) {
      throw new StartFailure(String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Starts the node. The bootstrap peer is discovered among the other pods, unless {@code
   * --bootstrap} is given.
   */
  Node start(ClusterArguments given, StartupSnapshotRestore snapshots) throws StartFailure {
    var self = uri(pod.host());
    var explicit = given.bootstrap().filter(peer -> !peer.equals(self));
    var bootstrap = explicit.isPresent() ? explicit : discover().map(this::uri);
    var arguments = given.at(self, bootstrap);
    return Node.start(
        settings, arguments, snapshots, new ScaleDownPeerDrainer(pod, set, Ticker.SYSTEM));
  }

  private Optional<String> discover() throws StartFailure {
    var network =
        new TcpPodProber(
            pod,
            settings.peerHost(),
            settings.get(ServiceKeys.HTTP_PORT),
            settings.get(ClusterKeys.P2P_PORT));
    var discovery = new PeerDiscovery(pod, set, network, Ticker.SYSTEM);
    try {
      return LocalNode.hasMetadata(settings.storagePath())
          ? discovery.forRestart()
          : discovery.forEmptyVolume();
    } catch (StorageException e) {
      throw Node.unreadable(settings, e);
    } catch (IOException e) {
      throw StartFailure.consensus(String.valueOf(e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StartFailure.consensus("interrupted while looking for the other pods", e);
    }
  }

  private PeerUri uri(String host) {
    return new PeerUri(settings.peerTls().isPresent(), host, settings.get(ClusterKeys.P2P_PORT));
  }
}
