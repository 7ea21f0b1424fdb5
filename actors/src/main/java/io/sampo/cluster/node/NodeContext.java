package io.sampo.cluster.node;

import io.sampo.cluster.catalog.Catalog;
import io.sampo.storage.model.PeerId;

/** What every subsystem of a node is built from. */
record NodeContext(
    LocalNode.Settings settings, PeerId self, NodeExecutors executors, MetadataPlane plane) {

  Catalog catalog() {
    return plane.metadata().catalog();
  }
}
