package io.sampo.cluster.data.salvage;

import io.sampo.cluster.data.hosting.NumberedName;
import io.sampo.cluster.data.incarnation.ShardIncarnations;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.Disk;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a new incarnation of a shard that has lost points in a salvage. Like a restore, that has
 * changed the shard without an operation. Readers of the feed must learn of it, and stale replicas
 * must not hand back old versions of the lost points. Thread-safe; blocks.
 *
 * <p>The incarnation outdates the donors, so it must wait until the new files are installed. A
 * <i>marker</i>, which is written before them, carries it over a crash or a lost majority.
 */
final class LossAnnouncer {
  private static final Logger LOG = LoggerFactory.getLogger(LossAnnouncer.class);
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final String PREFIX = "lossy-";

  private final SalvageContext context;
  private final ShardIncarnations incarnations;
  private final Disk disk;
  private final Path folder;

  LossAnnouncer(SalvageContext context, ShardIncarnations incarnations) {
    this.context = context;
    this.incarnations = incarnations;
    disk = context.copies().disk();
    folder = context.copies().folders().replaced();
  }

  /** Takes over the markers of earlier runs. */
  void start() {
    if (disk.exists(folder)) {
      disk.list(folder).stream()
          .filter(name -> name.startsWith(PREFIX))
          .flatMap(name -> NumberedName.parse(name.substring(PREFIX.length())).stream())
          .forEach(this::retryLater);
    }
  }

  /** Writes the marker, and announces the loss as soon as the replica is in service again. */
  void expect(ReplicaId id) {
    var loss = current(id);
    if (!disk.exists(marker(loss))) {
      disk.createFolder(folder);
      disk.create(marker(loss)).close();
      disk.forceFolder(folder);
      retryLater(loss);
    }
  }

  /** Announces an expected loss now, if the replica is in service. */
  void announce(ReplicaId id) {
    tryAnnounce(current(id));
  }

  /** Returns true once the marker is gone. */
  private synchronized boolean tryAnnounce(NumberedName loss) {
    var id = loss.id();
    boolean isHere =
        context.entry(id).flatMap(entry -> entry.stateAt(context.self(), id.shard())).isPresent();
    if (isHere && current(id).equals(loss) && disk.exists(marker(loss))) {
      if (context.replicas().find(id).filter(ReplicaHandle::isOpen).isEmpty()) {
        return false;
      }
      incarnations.beginRestore(id);
    }
    disk.delete(marker(loss));
    return true;
  }

  private void retryLater(NumberedName loss) {
    context.scheduler().later(POLL, context.executor(), () -> retry(loss));
  }

  private void retry(NumberedName loss) {
    try {
      if (context.hasCurrentCatalog().getAsBoolean() && tryAnnounce(loss)) {
        return;
      }
    } catch (RuntimeException e) {
      LOG.debug("Cannot announce {} yet: {}", marker(loss), e.toString());
    }
    retryLater(loss);
  }

  private NumberedName current(ReplicaId id) {
    return new NumberedName(id, context.require(id).epochsOf(id.shard()).incarnation());
  }

  private Path marker(NumberedName loss) {
    return folder.resolve(PREFIX + loss);
  }
}
