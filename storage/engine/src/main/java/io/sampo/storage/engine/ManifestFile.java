package io.sampo.storage.engine;

import io.sampo.storage.io.Disk;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * The manifest in a shard's directory. A backup may update that of a closed shard while the shard
 * opens, so writers exclude each other. Thread-safe; methods block.
 */
record ManifestFile(Disk disk, Path folder) {
  /** Enough that the few threads that flush rarely share one. */
  private static final Object[] LOCKS = Stream.generate(Object::new).limit(1021).toArray();

  byte[] readBytes() {
    return disk.read(path());
  }

  Manifest read() {
    return decode(readBytes());
  }

  /** Reads the manifest as it is on the device. */
  Manifest readUncached() {
    synchronized (lock()) {
      var content = ByteBuffer.allocate(readBytes().length);
      disk.readUncached(path(), 0, content.capacity(), content::put);
      return decode(content.array());
    }
  }

  Manifest decode(byte[] content) {
    return ManifestCodec.decode(path(), content);
  }

  /** Replaces the manifest atomically and durably. */
  void write(Manifest manifest) {
    var content = ManifestCodec.encode(manifest);
    synchronized (lock()) {
      disk.replace(path(), content);
    }
  }

  /** Replaces the manifest, unless it has changed since {@code read} was read. */
  void writeIfUnchanged(byte[] read, Manifest manifest) {
    synchronized (lock()) {
      if (Arrays.equals(read, readBytes())) {
        write(manifest);
      }
    }
  }

  private Object lock() {
    return LOCKS[Math.floorMod(folder.hashCode(), LOCKS.length)];
  }

  private Path path() {
    return folder.resolve(Manifest.NAME);
  }
}
