package io.sampo.cluster.control.membership;

/** The size and the free space that a peer reports for its storage volume. */
public record DiskSpaceReport(long freeBytes, long totalBytes) {
  /** The precision of {@link #rounded}, in parts of the volume. */
  private static final int PARTS = 500;

  /** Rounds the free space down, so that the reports of an idle peer are equal. */
  public DiskSpaceReport rounded() {
    return new DiskSpaceReport(freeBytes - freeBytes % Math.max(1, totalBytes / PARTS), totalBytes);
  }
}
