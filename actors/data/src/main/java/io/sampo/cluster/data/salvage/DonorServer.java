package io.sampo.cluster.data.salvage;

import static io.sampo.storage.model.RejectedException.shardUnavailable;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.Disk;
import io.sampo.storage.salvage.Inventory;
import io.sampo.storage.salvage.Remains;
import io.sampo.storage.salvage.Remnant;
import io.sampo.storage.salvage.ShardBuilder;
import io.sampo.storage.segment.Manifest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Lets the keeper of a shard read what this peer has of it. Thread-safe. */
final class DonorServer {
  private static final long PAGE_BYTES = 1 << 20;

  /** The keeper has failed if it asks for nothing in this time. It then starts again. */
  private static final Duration IDLE_LIMIT = Duration.ofMinutes(30);

  private final SalvageContext context;

  private final Disk disk;
  private final Map<ReplicaId, Donation> open = new ConcurrentHashMap<>();

  DonorServer(SalvageContext context) {
    this.context = context;

    disk = context.copies().disk();
  }

  void start() {
    context.serve(SalvageCalls.OPEN, this::open);
    context.serve(SalvageCalls.REMNANTS, part -> donation(part.id()).page(part.index()));
    context.serve(SalvageCalls.OPERATIONS, part -> donation(part.id()).batches.read(part.index()));
    context.serve(SalvageCalls.KEEP, this::keep);
    context.serve(SalvageCalls.CLOSE, this::close);
    context.serve(SalvageCalls.VERIFY, this::verify);
  }

  private SalvageCalls.Offer open(SalvageCalls.Inquiry inquiry) {
    var id = inquiry.id();
    var entry = context.require(id);
    if (!inquiry.equals(SalvageCalls.Inquiry.of(entry, id.shard()))) {
      throw shardUnavailable("the peers have different metadata");
    }
    close(id);
    var scratch = context.copies().newScratch();
    try {
      var folder = context.files().findReplaced(id).or(() -> copy(entry, id, scratch)).orElse(null);
      if (folder == null) {
        return SalvageCalls.Offer.NOTHING;
      }
      var donation = new Donation(Remains.open(disk, folder, entry.config()), folder, scratch);
      open.put(id, donation);
      closeWhenIdle(id, donation, 0);
      return donation.offer();
    } catch (RuntimeException e) {
      context.copies().discard(scratch);
      throw e;
    }
  }

  private Optional<Path> copy(CollectionEntry entry, ReplicaId id, Path scratch) {
    var folder = context.folder(id);
    var replica = context.replicas().find(id).orElse(null);
    if (replica == null && entry.stateAt(context.self(), id.shard()).isPresent()) {
      throw shardUnavailable("the replica is still opening");
    }
    if (replica == null || context.files().isOutdated(id)) {
      return Optional.empty();
    }
    if (replica.damage().isPresent()) {
      context.copies().copyReadable(id, folder, scratch);
    } else {
      context.copies().copyOpen(id, replica, folder, scratch);
    }
    return Optional.of(ReplicaCopies.shardIn(scratch, id));
  }

  private Donation donation(ReplicaId id) {
    return Optional.ofNullable(open.get(id))
        .orElseThrow(() -> shardUnavailable("a peer has restarted during the salvage"));
  }

  private boolean keep(ReplicaId id) {
    var shard = donation(id).batches.copy();
    context
        .files()
        .keep(id, copy -> context.copies().duplicate(id, shard, context.folder(id), copy));
    return true;
  }

  private boolean close(ReplicaId id) {
    Optional.ofNullable(open.remove(id)).ifPresent(Donation::close);
    return true;
  }

  private void closeWhenIdle(ReplicaId id, Donation donation, long reads) {
    Runnable check =
        () -> {
          if (donation.reads() != reads) {
            closeWhenIdle(id, donation, donation.reads());
          } else if (open.remove(id, donation)) {
            donation.close();
          }
        };
    context.scheduler().later(IDLE_LIMIT, context.executor(), check);
  }

  /** Has the replica check a file that seems damaged itself, which sets it aside. */
  private byte[] verify(ReplicaId id) {
    var replica =
        context
            .replicas()
            .find(id)
            .filter(found -> found.state().isActive())
            .orElseThrow(() -> shardUnavailable("the replica is not in sync"));
    var scratch = context.copies().newScratch();
    try {
      Futures.join(replica.files().freeze(scratch));
      var damaged = Remains.findDamage(disk, scratch);
      if (damaged.isPresent()) {
        Futures.join(
            replica
                .files()
                .verifyBlock(
                    scratch.relativize(damaged.get().file()).toString(),
                    damaged.get().offsetBytes()));
        throw shardUnavailable("the replica is damaged");
      }
      return Inventory.readManifest(disk, scratch).orElseThrow().replicaState();
    } finally {
      context.copies().discard(scratch);
    }
  }

  /** Remains that a keeper is reading. */
  private final class Donation {
    private final Remains remains;
    private final OperationBatches batches;
    private final Path scratch;
    private Iterator<Remnant> rest = Collections.emptyIterator();
    private int nextPage;
    private long reads;

    Donation(Remains remains, Path folder, Path scratch) {
      this.remains = remains;
      this.scratch = scratch;
      batches = new OperationBatches(disk, folder);
    }

    synchronized SalvageCalls.Offer offer() {
      return new SalvageCalls.Offer(
          remains.holes(),
          remains.manifest().map(Manifest::replicaState).orElse(null),
          batches.count(),
          batches.readLast());
    }

    synchronized SalvageCalls.Page page(int index) {
      if (index == 0) {
        rest = remains.remnants().iterator();
      } else if (index != nextPage) {
        throw shardUnavailable("another salvage has begun");
      }
      nextPage = index + 1;
      reads++;
      var page = new ArrayList<Remnant>();
      long bytes = 0;
      while (bytes < PAGE_BYTES && rest.hasNext()) {
        page.add(rest.next());
        bytes += ShardBuilder.sizeOf(page.getLast().point());
      }
      return SalvageCalls.Page.of(page);
    }

    synchronized long reads() {
      return reads;
    }

    synchronized void close() {
      remains.close();
      context.copies().discard(scratch);
    }
  }
}
