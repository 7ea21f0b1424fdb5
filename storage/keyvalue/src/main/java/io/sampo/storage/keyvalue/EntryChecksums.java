package io.sampo.storage.keyvalue;

import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/** The checksum of each entry of a store, and their sum, the <i>digest</i>. Not thread-safe. */
final class EntryChecksums {
  /** An entry's size is in the high half of its checksum, and its CRC-32C in the low half. */
  private final TreeMap<byte[], Long> checksums = new TreeMap<>(Arrays::compareUnsigned);

  private long digest;
  private long sizeBytes;

  void apply(KeyValueBatch.Change change) {
    var value = change.value();
    var before = checksums.remove(change.key());
    if (before != null) {
      digest -= before;
      sizeBytes -= before >>> Integer.SIZE;
    }
    if (value != null) {
      long checksum = checksum(change.key(), value);
      checksums.put(change.key(), checksum);
      digest += checksum;
      sizeBytes += checksum >>> Integer.SIZE;
    }
  }

  boolean contains(byte[] key) {
    return checksums.containsKey(key);
  }

  boolean matches(byte[] key, byte[] value) {
    var expected = checksums.get(key);
    return expected != null && expected == checksum(key, value);
  }

  /** Returns the keys with this prefix, in unsigned byte order. */
  List<byte[]> keys(byte[] prefix) {
    return checksums.tailMap(prefix).keySet().stream()
        .takeWhile(key ->
            Arrays.equals(key, 0, Math.min(key.length, prefix.length), prefix, 0, prefix.length))
        .toList();
  }

  long digest() {
    return digest;
  }

  /** Returns the size of all keys and values. */
  long sizeBytes() {
    return sizeBytes;
  }

  private static long checksum(byte[] key, byte[] value) {
    var crc = new CRC32C();
    crc.update(key);
    crc.update(value);
    return (((long) key.length + value.length) << Integer.SIZE) | crc.getValue();
  }
}
