package io.sampo.node.startup;

import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.api.backup.SnapshotSource;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.snapshot.UnpackedSnapshot;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots given on the command line, which are restored before the node is ready.
 *
 * @param overwrites whether existing collections may be replaced
 */
public record StartupSnapshotRestore(List<SnapshotArgument> given, boolean overwrites) {
  private static final Logger LOG = LoggerFactory.getLogger(StartupSnapshotRestore.class);

  public static final StartupSnapshotRestore NONE = new StartupSnapshotRestore(List.of(), false);

  public StartupSnapshotRestore {
    given = List.copyOf(given);
  }

  /**
   * A snapshot file named on the command line. {@code scope} says whether it restores one
   * collection or the whole node.
   */
  record SnapshotArgument(Path file, SnapshotScope scope) {}

  /** Validates the arguments before any restore. Fails on a missing file or collection name. */
  public static StartupSnapshotRestore of(CommandLineArguments arguments, Path workingFolder)
      throws StartFailure {
    var given = new ArrayList<SnapshotArgument>();
    if (arguments.storageSnapshot().isPresent()) {
      var file = file(workingFolder, arguments.storageSnapshot().get());
      given.add(new SnapshotArgument(file, new SnapshotScope.OfNode()));
    }
    for (var text : arguments.snapshots()) {
      int colon = text.lastIndexOf(':');
      if (colon <= 0 || colon == text.length() - 1) {
        throw StartFailure.snapshot("--snapshot " + text + " is not of the form PATH:NAME");
      }
      given.add(
          new SnapshotArgument(
              file(workingFolder, text.substring(0, colon)),
              new SnapshotScope.OfCollection(text.substring(colon + 1))));
    }
    return new StartupSnapshotRestore(given, arguments.forceSnapshot());
  }

  private static Path file(Path workingFolder, String path) throws StartFailure {
    var file = workingFolder.resolve(path);
    if (!UnpackedSnapshot.canOpen(file)) {
      throw StartFailure.snapshot("Snapshot file " + file + " does not exist");
    }
    return file;
  }

  /** Restores the snapshots in order. */
  public void restore(SnapshotsApi snapshots) throws StartFailure {
    var recovery = new RestoreOptions(RestoreOptions.Priority.SNAPSHOT, null, null, overwrites);
    for (var one : given) {
      LOG.info("Recovering from {}", one.file());
      try {
        snapshots
            .recover(one.scope(), new SnapshotSource.StartupFile(one.file()), recovery)
            .toCompletableFuture()
            .join();
      } catch (CompletionException e) {
        var reason =
            e.getCause() instanceof RejectedException rejected
                ? rejected.rejection().text()
                : String.valueOf(e.getCause());
        throw StartFailure.snapshot(one.file() + " cannot be recovered: " + reason);
      }
    }
  }
}
