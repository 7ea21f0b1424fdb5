package io.sampo.http.json;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.storage.payload.Payloads;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** Writes one JSON value to a generator. */
@FunctionalInterface
public interface JsonValueWriter {
  void write(JsonGenerator out) throws IOException;

  /** Returns the value as UTF-8 bytes. */
  default byte[] toBytes() {
    var bytes = new ByteArrayOutputStream(1024);
    try (var out = Payloads.JSON.createGenerator(bytes)) {
      write(out);
    } catch (IOException e) {
      throw new IllegalStateException("memory cannot fail", e);
    }
    return bytes.toByteArray();
  }
}
