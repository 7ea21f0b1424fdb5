package io.sampo.storage.io;

/** An input stream over a prefix of an append-only file. */
public final class AppendFileInputStream extends BulkInputStream {
  private final AppendFile file;
  private final long lengthBytes;
  private long at;

  public AppendFileInputStream(AppendFile file, long lengthBytes) {
    this.file = file;
    this.lengthBytes = lengthBytes;
  }

  @Override
  public int read(byte[] into, int offset, int length) {
    if (length == 0) {
      return 0;
    }
    var part = (int) Math.min(length, lengthBytes - at);
    if (part <= 0) {
      return -1;
    }
    file.read(at, into, offset, part);
    at += part;
    return part;
  }
}
