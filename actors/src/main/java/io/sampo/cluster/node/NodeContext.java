package io.sampo.cluster.node;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.storage.model.PeerId;

/** The dependencies shared by all subsystems of a node. */
record NodeContext(
    LocalNode.Settings settings, PeerId self, NodeExecutors executors, MetadataPlane plane) {

  Catalog catalog() {
    return plane.metadata().catalog();
  }
}
