package io.sampo.cluster.data.hosting;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.EngineFactory;
import io.sampo.storage.engine.ClosedShard;
import io.sampo.storage.engine.Scrubber;
import io.sampo.storage.engine.SegmentedShard;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.shard.LinkLender;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.shard.VectorRepair;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;

/** Opens shard engines in this node's {@link ShardFolders}. */
public record LocalShardEngineFactory(
    EngineSettings settings,
    Scrubber scrubber,
    BiConsumer<UUID, VectorRepair> repairs,
    PeerLinkLenders lenders)
    implements EngineFactory {
  @Override
  public ShardEngine open(Path folder, CollectionConfig config) {
    return open(folder, config, LinkLender.Finder.NONE);
  }

  @Override
  public ShardEngine openReplica(ReplicaId id, Path folder, CollectionConfig config) {
    return open(folder, config, () -> lenders.find(id));
  }

  private ShardEngine open(Path folder, CollectionConfig config, LinkLender.Finder finder) {
    closed(folder).deleteSummary();
    var shard = SegmentedShard.open(folder, config, settings, finder);
    shard.enableSpilling();
    scrubber.add(shard);

    return shard;
  }

  @Override
  public void watchRepairs(UUID collection, ShardEngine engine) {
    engine.onRepair(repair -> repairs.accept(collection, repair));
  }

  @Override
  public void keepClosed(Path folder, Runnable open) {
    scrubber.add(closed(folder), open);
  }

  @Override
  public void writeSummary(Path folder, byte[] summary) {
    closed(folder).writeSummary(summary);
  }

  @Override
  public Optional<byte[]> readSummary(Path folder) {
    return closed(folder).readSummary();
  }

  @Override
  public Optional<Path> freeze(Path folder, Path into) {
    try {
      return Optional.of(closed(folder).freeze(into, settings.ids()));
    } catch (StorageException _) {
      return Optional.empty(); // the open shard repairs or reports the cause
    }
  }

  private ClosedShard closed(Path folder) {
    return new ClosedShard(settings.disk(), folder);
  }

  @Override
  public void forget(Path folder) {
    scrubber.remove(folder);
  }
}
