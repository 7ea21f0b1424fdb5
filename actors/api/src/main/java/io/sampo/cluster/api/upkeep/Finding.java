package io.sampo.cluster.api.upkeep;

import io.sampo.storage.model.PeerId;
import java.util.List;

/**
 * One fault of one peer. The status, the issues, the dashboard, the metrics and the log all show
 * these.
 *
 * @param links the connections that fail because of it
 * @param description a sentence without its full stop, like {@code remedy}
 */
public record Finding(
    Cause cause, PeerId peer, List<Link> links, String description, String remedy) {

  /** The connections that one peer opens to another. */
  public record Link(PeerId from, PeerId to) {}

  /** Returns what identifies the finding while its details change. */
  public String id() {
    return cause + "/" + peer;
  }
}
