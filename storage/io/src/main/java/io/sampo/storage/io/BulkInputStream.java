package io.sampo.storage.io;

import java.io.IOException;
import java.io.InputStream;

/** A stream that reads into arrays, also if its caller asks for one byte. */
public abstract class BulkInputStream extends InputStream {
  @Override
  public abstract int read(byte[] to, int offset, int length) throws IOException;

  @Override
  public final int read() throws IOException {
    var one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }
}
