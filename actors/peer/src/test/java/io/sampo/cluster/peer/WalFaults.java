package io.sampo.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.LocalDisk;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Damages chosen records of a node's WAL. */
final class WalFaults {
  private WalFaults() {}

  /** Flips a bit of the first record that has this text, and returns the file. */
  static Path flipBit(Path storage, String text) {
    var file = storage.resolve("journal/0000000001.log");
    int at = new String(LocalDisk.INSTANCE.read(file), StandardCharsets.ISO_8859_1).indexOf(text);
    assertThat(at).as("the offset of %s", text).isPositive();
    try (var open = LocalDisk.INSTANCE.open(file)) {
      open.write(ByteBuffer.wrap(new byte[] {(byte) (text.charAt(0) ^ 1)}), at);
    }
    return file;
  }
}
