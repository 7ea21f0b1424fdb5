package io.sampo.storage.qdrant.wal;

/**
 * One record of the WAL.
 *
 * @param index the entry's sequence number, which becomes the version of the points that it changes
 * @param type Qdrant's name of the operation
 */
public record WalEntry(long index, String type, CborItem body) {}
