package io.sampo.storage.snapshot;

/** Thrown when a file is not a snapshot, or is truncated or corrupt. */
public final class BadSnapshotException extends Exception {
  private static final long serialVersionUID = 1L;

  public BadSnapshotException(String reason) {
    super(reason);
  }
}
