package io.sampo.cluster.snapshot;

import java.nio.file.Path;
import java.util.Optional;

/**
 * What operators say about snapshots.
 *
 * @param folder where they lie, and what is not finished
 * @param fetched whether they may be fetched from servers that a request names
 * @param bucket where finished ones lie instead
 * @param linked whether new ones are folders of hard links instead of archives; not with a bucket
 */
public record SnapshotSettings(
    Path folder, boolean fetched, Optional<BucketSettings> bucket, boolean linked) {
  /** They lie in the folder. */
  public SnapshotSettings(Path folder, boolean fetched) {
    this(folder, fetched, Optional.empty(), false);
  }
}
