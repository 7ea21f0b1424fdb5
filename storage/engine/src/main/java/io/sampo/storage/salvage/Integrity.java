package io.sampo.storage.salvage;

/** What the checksums say about some bytes, from best to worst. */
enum Integrity {
  VERIFIED,
  /** They share their only checksum with damaged bytes, and may be among those. */
  UNVERIFIED,
  DAMAGED;

  Integrity worst(Integrity other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
