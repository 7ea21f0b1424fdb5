package io.sampo.cluster.backup.store;

import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Protects a stored JSON object with a first member, {@code crc32c}, that covers all bytes after
 * it. Releases up to 0.5.0 ignore that member, and write none.
 */
public final class JsonChecksum {
  private static final String START = "{\"crc32c\":\"";
  private static final int HEAD_BYTES = (START + "01234567\",").length();

  private JsonChecksum() {}

  /** Returns a JSON object, which must have a member, with its checksum. */
  public static byte[] add(byte[] object) {
    assert object[0] == '{' : "only an object can take a checksum";
    return ByteBuffer.allocate(HEAD_BYTES + object.length - 1)
        .put(head(object, 1))
        .put(object, 1, object.length - 1)
        .array();
  }

  /**
   * Throws if the content has a checksum and does not match it. Damage to the member's name hides
   * the checksum. But then the other members are intact, or a run of lost bytes has broken the
   * syntax.
   */
  public static void verify(byte[] content) throws BadSnapshotException {
    if (content.length >= HEAD_BYTES
        && new String(content, 0, START.length(), StandardCharsets.US_ASCII).equals(START)
        && !Arrays.equals(head(content, HEAD_BYTES), Arrays.copyOf(content, HEAD_BYTES))) {
      throw new BadSnapshotException("its descriptor is damaged: the checksum differs");
    }
  }

  private static byte[] head(byte[] content, int membersOffset) {
    int crc = Crc32c.of(content, membersOffset, content.length - membersOffset);
    return (START + "%08x\",".formatted(crc)).getBytes(StandardCharsets.US_ASCII);
  }
}
