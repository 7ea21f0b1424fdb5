package io.sampo.cluster.backup.incremental;

/** What a verification has read so far. The component names are part of the peer protocol. */
public record VerifiedContent(int shards, int files, long sizeBytes) {
  VerifiedContent plus(VerifiedContent other) {
    return new VerifiedContent(
        shards + other.shards, files + other.files, sizeBytes + other.sizeBytes);
  }
}
