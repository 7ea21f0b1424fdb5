package io.sampo.cluster.api.backup;

import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

public sealed interface SnapshotSource {
  /** The URL of a file, a server or a bucket, and the client that asks for it. */
  record Location(URI uri, InetAddress client) implements SnapshotSource {}

  /** A stored snapshot of the shard that is being restored. */
  record Stored(String name) implements SnapshotSource {}

  /** A file named on the command line, which may be outside the snapshots folder. */
  record StartupFile(Path file) implements SnapshotSource {}

  /**
   * A snapshot uploaded by a client.
   *
   * @param write saves the upload to the given temporary file, which is deleted afterwards
   */
  record Upload(Function<Path, CompletionStage<?>> write) implements SnapshotSource {}
}
