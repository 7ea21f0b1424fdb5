package io.sampo.cluster.backup.store;

import io.sampo.runtime.http.LenientUrlParser;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.snapshot.UnpackedSnapshot;
import java.net.URI;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Resolves and validates the {@code location} URL of a snapshot recovery request. */
public final class SnapshotRecoveryUrlResolver {
  private SnapshotRecoveryUrlResolver() {}

  /** Returns true if a bucket is configured, and the URL has the scheme of its cloud. */
  public static boolean isInBucket(URI location, Optional<BucketSettings> bucket) {
    return bucket.isPresent() && bucket.get().scheme().equalsIgnoreCase(location.getScheme());
  }

  /** Returns a URL's object name. Rejects URLs outside the configured bucket and prefix. */
  public static String inBucket(URI location, BucketSettings bucket) {
    var key = Objects.requireNonNullElse(location.getPath(), "").replaceFirst("^/", "");
    if (!bucket.bucket().equals(location.getRawAuthority()) || !key.startsWith(bucket.prefix())) {
      throw RejectedException.forbidden("Snapshots are only taken from the bucket " + bucket);
    }
    var name = key.substring(bucket.prefix().length());
    if (name.isEmpty()) {
      throw RejectedException.badRequest("The URL names no file in the bucket " + bucket);
    }
    return name;
  }

  /** Resolves a file URL, following symlinks. Rejects paths outside the snapshots folder. */
  public static Path file(URI location, Path snapshots) {
    if (!"file".equalsIgnoreCase(location.getScheme())) {
      throw RejectedException.badRequest(
          "URL %s with scheme %s is not supported"
              .formatted(LenientUrlParser.redacted(location), location.getScheme()));
    }
    var path = path(location);
    if (path == null) {
      throw RejectedException.badRequest(
          "Invalid snapshot URI, file path must be absolute or on localhost");
    }
    var stored = UnpackedSnapshot.canOpen(path) ? path : byCollectionName(path, snapshots);
    if (!UnpackedSnapshot.canOpen(stored)) {
      throw RejectedException.badRequest("Snapshot file \"" + path + "\" does not exist");
    }
    var real = ImmutableFileOperations.real(stored);
    if (!real.startsWith(
        ImmutableFileOperations.isFolder(snapshots)
            ? ImmutableFileOperations.real(snapshots)
            : snapshots.toAbsolutePath())) {
      throw RejectedException.forbidden(
          "Snapshot file path must be inside the snapshots directory \"" + snapshots + "\"");
    }
    return real;
  }

  /**
   * Resolves a path of the form {@code <snapshots>/<collection>/<file>}. The collection name is
   * replaced with the encoded folder name that is used on disk.
   */
  private static Path byCollectionName(Path path, Path snapshots) {
    var root = snapshots.toAbsolutePath();
    if (!path.startsWith(root) && ImmutableFileOperations.isFolder(root)) {
      root = ImmutableFileOperations.real(root);
    }
    int depth = root.getNameCount();
    if (!path.startsWith(root) || path.getNameCount() < depth + 2) {
      return path;
    }
    var collection = PortableFileNames.name(root.resolve(path.getName(depth)));
    return root.resolve(PortableFileNames.portable(collection))
        .resolve(path.subpath(depth + 1, path.getNameCount()));
  }

  private static @Nullable Path path(URI location) {
    var host = location.getRawAuthority();
    var path = location.getPath();
    boolean here = host == null || host.isEmpty() || host.equalsIgnoreCase("localhost");
    if (!here || path == null || !path.startsWith("/")) {
      return null;
    }
    try {
      return PortableFileNames.resolve(Path.of("/"), path);
    } catch (InvalidPathException _) {
      return null;
    }
  }
}
