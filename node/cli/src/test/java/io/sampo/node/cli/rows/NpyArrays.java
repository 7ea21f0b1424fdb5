package io.sampo.node.cli.rows;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Writes vectors as a NumPy array. */
public final class NpyArrays {
  private NpyArrays() {}

  public static Path write(Path path, List<List<Double>> vectors) throws IOException {
    int size = vectors.getFirst().size();
    var header =
        "{'descr': '>f8', 'fortran_order': False, 'shape': (%s, %s), }\n"
            .formatted(vectors.size(), size);
    var start = ("\u0093NUMPY\1\0" + (char) header.length() + "\0" + header).getBytes(ISO_8859_1);
    var bytes = ByteBuffer.allocate(start.length + Double.BYTES * size * vectors.size()).put(start);
    vectors.forEach(vector -> vector.forEach(bytes::putDouble));
    return Files.write(path, bytes.array());
  }
}
