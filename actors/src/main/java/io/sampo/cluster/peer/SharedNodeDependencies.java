package io.sampo.cluster.peer;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.storage.model.PeerId;

/** The dependencies shared by all subsystems of a node. */
record SharedNodeDependencies(
    LocalNode.Settings settings, PeerId self, NodeExecutors executors, MetadataServices plane) {

  Catalog catalog() {
    return plane.metadata().catalog();
  }
}
