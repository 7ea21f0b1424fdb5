package io.sampo.cluster.data.hosting;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.EngineFactory;
import io.sampo.storage.engine.Scrubber;
import io.sampo.storage.engine.SegmentedShard;
import io.sampo.storage.engine.ShardSnapshotInstaller;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.shard.ShardEngine;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.BinaryOperator;

/** Opens and removes shard engines in this node's {@link ShardFolders}. */
public final class LocalShardEngineFactory implements EngineFactory {
  private final EngineSettings settings;
  private final CollectionInfoFileWriter copies;
  private final ReplicaMarkers markers;
  private final Scrubber scrubber;

  public LocalShardEngineFactory(
      EngineSettings settings, CollectionInfoFileWriter copies, Scrubber scrubber) {
    this.settings = settings;
    this.copies = copies;
    this.markers = copies.markers();
    this.scrubber = scrubber;
  }

  @Override
  public void claim(Path folder, UUID collection) {
    copies.claim(folder, collection);
  }

  @Override
  public long incarnation(ReplicaId id, Path folder) {
    return markers.incarnation(id, folder);
  }

  @Override
  public long renew(ReplicaId id, Path folder) {
    return markers.renew(id, folder);
  }

  @Override
  public boolean hasVanished(ReplicaId id, Path folder) {
    return markers.hasVanished(id, folder);
  }

  @Override
  public void remember(ReplicaId id) {
    markers.remember(id);
  }

  @Override
  public void forget(ReplicaId id) {
    markers.forget(id);
  }

  @Override
  public ShardEngine open(Path folder, CollectionConfig config) {
    var shard = SegmentedShard.open(folder, config, settings);
    shard.enableSpilling();
    scrubber.add(shard);
    copies.refresh();
    return shard;
  }

  @Override
  public void adopt(Path folder, Path frozen, BinaryOperator<byte[]> replicaState) {
    ShardSnapshotInstaller.adopt(folder, frozen, replicaState);
  }

  /** Removes the shard's folder, and also the collection's folder if no other shard remains. */
  @Override
  public void remove(Path folder) {
    copies.remove(folder);
  }
}
