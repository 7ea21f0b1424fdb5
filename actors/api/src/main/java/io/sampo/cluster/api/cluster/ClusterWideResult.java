package io.sampo.cluster.api.cluster;

import io.sampo.storage.model.PeerId;
import java.util.List;

/**
 * The combined result of a request to all peers. {@code missingPeers} lists the peers that did not
 * respond.
 */
public record ClusterWideResult<T>(List<T> items, List<PeerId> missingPeers) {}
