package io.sampo.cluster.standby.remote;

import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * Where another cluster is.
 *
 * @param urls the URLs of the REST ports of its peers, or of a load balancer
 */
public record RemoteSettings(String name, List<URI> urls, Optional<String> key) {
  public RemoteSettings {
    urls = List.copyOf(urls);
  }

  /** Omits the URLs and the key. */
  @Override
  public String toString() {
    return "RemoteSettings[" + name + "]";
  }
}
