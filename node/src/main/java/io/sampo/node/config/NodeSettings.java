package io.sampo.node.config;

import io.sampo.cluster.api.access.ApiKeyAuthenticator;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.backup.store.BucketSettings;
import io.sampo.cluster.data.collection.CollectionDefaults;
import io.sampo.cluster.inference.InferenceSettings;
import io.sampo.cluster.standby.remote.RemoteSettings;
import io.sampo.cluster.wire.PeerApiKeys;
import io.sampo.node.network.OutboundSettings;
import io.sampo.node.network.TlsFiles;
import io.sampo.node.tracing.TracingSettings;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.storage.schema.OptimizersConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A node's validated configuration: the values that are read by key, and those that come from
 * several keys, files or environment variables.
 *
 * @param bucket stores finished snapshots, unless they are stored locally
 * @param optimizersOverwrite overrides the optimizer settings of all collections on this node
 */
public record NodeSettings(
    NodeConfig config,
    ApiKeyAuthenticator clientKeys,
    PeerApiKeys peerKeys,
    KeylessConfig keyless,
    Optional<TlsFiles> clientTls,
    Optional<TlsFiles> peerTls,
    Optional<BucketSettings> bucket,
    CollectionDefaults defaults,
    OptimizersConfig optimizersOverwrite,
    InferenceSettings inference,
    List<RemoteSettings> remotes,
    Optional<TracingSettings> tracing,
    OutboundSettings outbound) {

  public <T> T get(ConfigKey<T> key) {
    return config.get(key);
  }

  public Path storagePath() {
    return config.path(StorageKeys.STORAGE_PATH);
  }

  /** Returns the host on which this node listens for clients, as a URL has it. */
  public String urlHost() {
    var host = get(ServiceKeys.HOST);
    return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  /** Returns the interface on which this peer listens for the others. */
  public String peerHost() {
    return get(ClusterKeys.P2P_HOST).orElse(get(ServiceKeys.HOST));
  }

  /** Returns true if a client with a certificate is served from any address. */
  public boolean trustsCertificates() {
    return clientTls.flatMap(TlsFiles::authority).isPresent() && keyless.chosen().isEmpty();
  }
}
