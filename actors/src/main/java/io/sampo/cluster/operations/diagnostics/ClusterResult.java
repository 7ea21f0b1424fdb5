package io.sampo.cluster.operations.diagnostics;

import io.sampo.storage.model.PeerId;
import java.util.List;

/** Items collected from all peers, except from those that did not respond. */
public record ClusterResult<T>(List<T> items, List<PeerId> missingPeers) {}
