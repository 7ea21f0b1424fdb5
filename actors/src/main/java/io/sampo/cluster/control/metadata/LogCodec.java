package io.sampo.cluster.control.metadata;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import io.sampo.cluster.control.catalog.CatalogChange;
import io.sampo.cluster.control.catalog.CatalogCodec;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * The JSON codec for Raft log operations and their results. Old operations must stay readable
 * forever, because new peers replay the log. An unknown kind throws and stops consensus on this
 * peer, which is safer than diverging from the others.
 */
public final class LogCodec {
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  private interface ByKind {}

  private static final ObjectMapper JSON = mapper();

  /** An upper bound on the overhead of a log entry around its catalog change. */
  public static final int ENTRY_OVERHEAD_BYTES = 1024;

  private LogCodec() {}

  private static ObjectMapper mapper() {
    var mapper = CatalogCodec.newMapper();
    mapper.addMixIn(LogOperation.class, ByKind.class).addMixIn(LogResult.class, ByKind.class);
    mapper.registerSubtypes(
        new NamedType(LogOperation.Acquire.class, "acquire"),
        new NamedType(LogOperation.Append.class, "append"),
        new NamedType(LogOperation.Announce.class, "announce"),
        new NamedType(LogOperation.Form.class, "form"),
        new NamedType(LogOperation.Lost.class, "lost"),
        new NamedType(LogResult.Done.class, "done"),
        new NamedType(LogResult.Acquired.class, "acquired"),
        new NamedType(LogResult.Fenced.class, "fenced"),
        new NamedType(LogResult.Conflict.class, "conflict"));
    return mapper;
  }

  public static byte[] write(LogOperation operation) {
    return LogEntryCompression.pack(bytes(operation, LogOperation.class));
  }

  /** Returns the size that the JSON of a change has in an entry, after compression if any. */
  public static int packedBytes(byte[] json) {
    return LogEntryCompression.pack(json).length;
  }

  /** Serializes a change as it appears in a log entry. */
  public static byte[] json(CatalogChange change) {
    return bytes(change, CatalogChange.class);
  }

  /** Deserializes a catalog change from the JSON of a log entry. */
  public static CatalogChange readChange(byte[] json) {
    return read(json, CatalogChange.class);
  }

  public static byte[] write(LogResult response) {
    return bytes(response, LogResult.class);
  }

  public static LogOperation readOperation(byte[] bytes) {
    return read(LogEntryCompression.unpack(bytes), LogOperation.class);
  }

  public static LogResult readResponse(byte[] bytes) {
    return read(bytes, LogResult.class);
  }

  static byte[] bytes(Object value, Class<?> as) {
    try {
      return JSON.writerFor(as).writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("it has no JSON form: " + value, e);
    }
  }

  static <T> T read(byte[] bytes, Class<T> as) {
    try {
      return JSON.readValue(bytes, as);
    } catch (IOException e) {
      throw new UncheckedIOException("an entry of the log cannot be read: " + e.getMessage(), e);
    }
  }
}
