package io.sampo.cluster.peer;

import io.sampo.cluster.backup.BackupFoundation;
import io.sampo.cluster.backup.archive.ArchiveCatalog;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.runtime.SystemScheduler;
import io.sampo.storage.model.PeerId;

/**
 * The dependencies shared by all subsystems of a node.
 *
 * @param calls sends and serves the calls of features
 */
record SharedNodeDependencies(
    LocalNode.Settings settings,
    PeerId self,
    NodeExecutors executors,
    MetadataServices plane,
    PeerClient calls,
    BackupFoundation backups) {

  static SharedNodeDependencies open(
      LocalNode.Settings settings, PeerId self, NodeExecutors executors, MetadataServices plane) {
    var calls = plane.newPeerClient(self, executors.gathers());
    var backups =
        BackupFoundation.open(
            settings.snapshots(),
            new ArchiveCatalog(plane.metadata().catalog(), plane.peers(), settings.clock()),
            plane.commands(),
            new PeerTasks(calls, plane.peers(), SystemScheduler.INSTANCE),
            settings.memory(),
            settings.uuids(),
            executors.gathers());
    return new SharedNodeDependencies(settings, self, executors, plane, calls, backups);
  }

  /** Returns the metadata client for whatever changes collections, which archives must follow. */
  MetadataCommandClient commands() {
    return backups.commands();
  }

  Catalog catalog() {
    return plane.metadata().catalog();
  }
}
