package io.sampo.cluster.control.metadata;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.control.catalog.CatalogChange;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.runtime.JsonMappers;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The JSON codec for Raft log operations and their results. Old operations must stay readable
 * forever, because new peers replay the log. An unknown kind throws and stops consensus on this
 * peer, which is safer than diverging from the others.
 */
public final class RaftLogEntryCodec {

  private static final ObjectMapper JSON = mapper();

  /** An upper bound on the overhead of a log entry around its catalog change. */
  public static final int ENTRY_OVERHEAD_BYTES = 1024;

  /** Larger entries are collection definitions and alias lists, which shrink to about a tenth. */
  private static final int MIN_PACKED_BYTES = 60 << 10;

  private static final int GZIP_BUFFER_BYTES = 64 << 10;

  private RaftLogEntryCodec() {}

  private static ObjectMapper mapper() {
    var mapper = CatalogCodec.newMapper();
    CatalogCodec.nameKinds(mapper, RaftLogOperation.class, RaftApplyResult.class);
    return mapper;
  }

  public static byte[] write(RaftLogOperation operation) {
    return pack(bytes(operation, RaftLogOperation.class));
  }

  /**
   * Returns the number of bytes that this JSON occupies in a Raft log entry, where large JSON is
   * compressed.
   */
  public static int packedBytes(byte[] json) {
    return pack(json).length;
  }

  /** Serializes a change as it appears in a log entry. */
  public static byte[] json(CatalogChange change) {
    return bytes(change, CatalogChange.class);
  }

  /** Deserializes a catalog change from the JSON of a log entry. */
  public static CatalogChange readChange(byte[] json) {
    return read(json, CatalogChange.class);
  }

  public static byte[] write(RaftApplyResult response) {
    return bytes(response, RaftApplyResult.class);
  }

  public static RaftLogOperation readOperation(byte[] bytes) {
    return readCompressedOrPlain(bytes, RaftLogOperation.class);
  }

  public static RaftApplyResult readResponse(byte[] bytes) {
    return read(bytes, RaftApplyResult.class);
  }

  static byte[] bytes(Object value, Class<?> as) {
    return JsonMappers.bytes(JSON.writerFor(as), value);
  }

  static <T> T read(byte[] bytes, Class<T> as) {
    return JsonMappers.read(JSON, bytes, as, "an entry of the log");
  }

  private static byte[] pack(byte[] json) {
    return json.length < MIN_PACKED_BYTES ? json : gzip(out -> out.write(json));
  }

  /** Returns the value's JSON in gzip format, without holding the JSON in memory. */
  static byte[] compressed(Object value, Class<?> as) {
    return gzip(out -> JSON.writerFor(as).writeValue(out, value));
  }

  private interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  private static byte[] gzip(Content content) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes, GZIP_BUFFER_BYTES)) {
      content.writeTo(out);
    } catch (IOException e) {
      throw new IllegalStateException("it has no JSON form", e);
    }
    return bytes.toByteArray();
  }

  /** Reads JSON, which gzip's magic byte shows to be compressed or not. */
  static <T> T readCompressedOrPlain(byte[] bytes, Class<T> as) {
    if (bytes.length == 0 || bytes[0] != (byte) GZIPInputStream.GZIP_MAGIC) {
      return read(bytes, as);
    }
    try (var in = new GZIPInputStream(new ByteArrayInputStream(bytes), GZIP_BUFFER_BYTES)) {
      return JSON.readValue(in, as);
    } catch (IOException e) {
      throw new UncheckedIOException("compressed metadata cannot be read: " + e.getMessage(), e);
    }
  }
}
