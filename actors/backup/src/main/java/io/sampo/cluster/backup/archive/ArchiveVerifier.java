package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.incremental.BackupService;
import io.sampo.cluster.backup.incremental.VerifiedContent;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies archives on request, and has any damage that a verification or restore finds recorded in
 * the chain. Methods block.
 */
record ArchiveVerifier(ArchiveContext context, ArchiverClient client, ArchiveLister lister)
    implements BackupService.Archives {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveVerifier.class);

  @Override
  public boolean needs(UUID collection, String backup) {
    return context.repository().list(collection).bases().contains(backup);
  }

  @Override
  public VerifiedContent verify(UUID collection, String backup) {
    var active = lister.archiving(false);
    for (var chain : context.repository().chainsOf(collection)) {
      for (var base : chain.bases()) {
        if (base.backup().equals(backup)) {
          long storedMillis =
              active.stream()
                  .filter(archiving -> chain.id().equals(archiving.chain()))
                  .mapToLong(ArchiveCalls.Archiving::storedMillis)
                  .max()
                  .orElse(0);
          var verified =
              read(collection, () -> new ChainInspector(context).verify(chain, base, storedMillis));
          if (base.problem().isPresent()) {
            // The base was recorded as damaged, but its files have returned. An inspection clears
            // that.
            inspect(collection);
          }
          return verified;
        }
      }
    }
    return new VerifiedContent(0, 0, 0);
  }

  /**
   * Runs a read from the store. If it fails with an error that is not transient, which is a sign of
   * damage, the collection's chains are inspected before it is thrown.
   */
  <T> T read(UUID collection, Supplier<T> read) {
    try {
      return read.get();
    } catch (RejectedException e) {
      if (!e.rejection().isTransient()) {
        inspect(collection);
      }
      throw e;
    }
  }

  @Override
  public void inspectBases() {
    try {
      context.bases().invalidate();
      context.repository().chains(Set.of()).stream()
          .filter(new ChainInspector(context)::hasOutdatedBase)
          .map(Chain::collection)
          .distinct()
          .forEach(this::inspect);
    } catch (RejectedException | StorageException e) {
      LOG.warn("Cannot inspect the bases of the archives: {}", e.getMessage());
    }
  }

  /**
   * Has a collection's chains inspected, so that their ranges show damage before the error about it
   * is returned. The archiver inspects its own chains, and this peer those in its store that the
   * archiver may not see. Blocks, and never throws.
   */
  void inspect(UUID collection) {
    client.inspect(collection).join();
    var archiver = client.archivers().archiverOf(collection);
    if (archiver.equals(Optional.of(context.self()))) {
      return;
    }
    try {
      context.bases().invalidate();
      context.repository().chainsOf(collection).stream()
          .filter(chain -> chain.end() != null || !archiver.equals(Optional.of(chain.peer())))
          .forEach(new ChainInspector(context)::inspect);
    } catch (RejectedException | StorageException e) {
      LOG.warn("Cannot record the damage of archive {}: {}", collection, e.getMessage());
    }
  }
}
