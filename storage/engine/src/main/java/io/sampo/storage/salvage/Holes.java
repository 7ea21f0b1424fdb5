package io.sampo.storage.salvage;

/**
 * The damage to a replica's files that concerns no known id. The field names are part of the peer
 * protocol.
 *
 * @param rows the live rows whose ids are unreadable
 * @param changes the lost deletions and payload updates that may concern a live row
 * @param isCounted false if the manifest is lost, so that more may be missing
 */
public record Holes(long rows, long changes, boolean isCounted) {
  public static final Holes NONE = new Holes(0, 0, true);

  /** Returns true if the replica has no point but those of which it has a remnant. */
  boolean listsAll() {
    return isCounted && rows == 0;
  }
}
