package io.sampo.cluster.data.remote.codec;

import io.sampo.storage.engine.ImageSource.Chunk;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A request for a chunk of a replica's file during a transfer. Wire format: transfer number,
 * offset, length and file name, big-endian. The response is the raw chunk.
 */
public record FileChunkRequest(long transfer, Chunk chunk) {
  private static final int HEADER_BYTES = 2 * Long.BYTES + Integer.BYTES;

  public byte[] encode() {
    var name = chunk.file().getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(HEADER_BYTES + name.length)
        .putLong(transfer)
        .putLong(chunk.offsetBytes())
        .putInt(chunk.lengthBytes())
        .put(name)
        .array();
  }

  public static FileChunkRequest decode(byte[] bytes) {
    var in = ByteBuffer.wrap(bytes);
    long transfer = in.getLong();
    long offsetBytes = in.getLong();
    int lengthBytes = in.getInt();
    var name = StandardCharsets.UTF_8.decode(in).toString();
    return new FileChunkRequest(transfer, new Chunk(name, offsetBytes, lengthBytes));
  }
}
