package io.sampo.storage.index.field;

import java.io.DataInput;
import java.io.IOException;
import org.roaringbitmap.RoaringBitmap;

/** Deserializes Roaring bitmaps of rows. */
final class RoaringBitmapReader {
  private RoaringBitmapReader() {}

  static RoaringBitmap read(DataInput in) throws IOException {
    var bitmap = new RoaringBitmap();
    bitmap.deserialize(in);
    return bitmap;
  }
}
