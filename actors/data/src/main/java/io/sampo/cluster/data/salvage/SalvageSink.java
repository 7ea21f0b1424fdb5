package io.sampo.cluster.data.salvage;

import io.sampo.storage.io.DiskFile;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.salvage.RemnantMerger;
import io.sampo.storage.salvage.ShardBuilder;
import java.nio.charset.StandardCharsets;

/** Adds the chosen points to a new shard, and lists the others in a file. Not thread-safe. */
final class SalvageSink implements RemnantMerger.Sink, AutoCloseable {
  private static final int BUFFER_CHARS = 64 << 10;

  private final ShardBuilder shard;
  private final boolean keepsUncertain;
  private final DiskFile list;
  private final StringBuilder lines = new StringBuilder();

  /** Takes over the file, which gets lines such as {@code lost 17} and {@code uncertain 18}. */
  SalvageSink(ShardBuilder shard, boolean keepsUncertain, DiskFile list) {
    this.shard = shard;
    this.keepsUncertain = keepsUncertain;
    this.list = list;
  }

  @Override
  public void saved(ReplicatedPoint point) {
    shard.add(point);
  }

  @Override
  public void uncertain(ReplicatedPoint point) {
    append("uncertain " + point.id());
    if (keepsUncertain) {
      shard.add(point);
    }
  }

  @Override
  public void lost(PointId id) {
    append("lost " + id);
  }

  private void append(String line) {
    if (lines.append(line).append('\n').length() >= BUFFER_CHARS) {
      write();
    }
  }

  private void write() {
    list.write(StandardCharsets.US_ASCII.encode(lines.toString()), list.size());
    lines.setLength(0);
  }

  @Override
  public void close() {
    try (list) {
      write();
      list.force();
    }
  }
}
