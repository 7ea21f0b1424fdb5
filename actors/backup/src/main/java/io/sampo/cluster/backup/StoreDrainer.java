package io.sampo.cluster.backup;

import io.sampo.cluster.backup.archive.ArchiveService;
import io.sampo.cluster.backup.incremental.LocalBackups;
import io.sampo.cluster.backup.incremental.StoreCopier;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.control.membership.StoreHandover;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaSet;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hands this peer's backups, archives and snapshots to another while it is being drained. It
/// reports to the balancer through a {@link StoreHandover}. A bucket, or a folder that a staying
/// peer shares, needs no copy.
///
/// 1. If the folder has files, mark the handover as pending, so that the drain stops if this peer
///    goes down.
/// 2. Once the last replica has left, accept no more backups, and copy the files to the first peer
///    with room for them.
/// 3. Pause the archivers, copy what they have added, and give that peer their claims.
/// 4. Mark the handover as done. After a failure, store its cause and start again.
record StoreDrainer(
    BackupContext context,
    Optional<StoreCopier> folder,
    LocalBackups backups,
    ArchiveService archives) {
  private static final Logger LOG = LoggerFactory.getLogger(StoreDrainer.class);

  /** Takes the steps that are due. Blocks. */
  void advance() {
    var state = context.state();
    var handover = StoreHandover.of(state, context.self());
    if (!BalancerState.isDraining(state, context.self())) {
      if (handover.isPresent() && context.peers().candidates().contains(context.self())) {
        backups.setRetired(false); // the drain was cancelled
        report(null);
      }
      return;
    }
    try {
      if (handover.isEmpty() && filled().isPresent()) {
        report(StoreHandover.PENDING);
      } else if (handover.filter(StoreHandover::done).isEmpty()
          && !state.hostingPeers().contains(context.self().value())) {
        backups.setRetired(true);
        filled().ifPresent(this::handOver);
        report(StoreHandover.DONE);
      }
    } catch (RuntimeException e) {
      backups.setRetired(false);
      report(
          new StoreHandover(
              false, Objects.requireNonNullElse(Futures.cause(e).getMessage(), e.toString())));
      throw e;
    }
  }

  private Optional<StoreCopier> filled() {
    return folder.filter(copier -> copier.files().findAny().isPresent());
  }

  private void handOver(StoreCopier copier) {
    var others = context.peers().candidates().stream().sorted(ReplicaSet.BY_ID).toList();
    if (copier.isSharedWith(others)) {
      return;
    }
    var heir =
        others.stream()
            .filter(copier::fitsOn)
            .findFirst()
            .orElseThrow(() ->
                new IllegalStateException(
                    "no peer that is up has room for them in its storage.snapshots_path"));
    report(StoreHandover.PENDING);
    copier.copyTo(heir);
    archives.handOver(heir, () -> copier.copyTo(heir));
    LOG.info("Handed this peer's backups, archives and snapshots to peer {}", heir);
  }

  private void report(@Nullable StoreHandover handover) {
    if (!StoreHandover.of(context.state(), context.self()).equals(Optional.ofNullable(handover))) {
      Futures.join(context.commands().execute(StoreHandover.set(context.self(), handover), null));
    }
  }
}
