package io.sampo.cluster.metadata;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import io.sampo.cluster.catalog.CatalogChange;
import io.sampo.cluster.catalog.CatalogCodec;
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
  public static final int ROUND_CHANGE_BYTES = 1024;

  private LogCodec() {}

  private static ObjectMapper mapper() {
    var mapper = CatalogCodec.newMapper();
    mapper.addMixIn(LogOperation.class, ByKind.class).addMixIn(LogAnswer.class, ByKind.class);
    mapper.registerSubtypes(
        new NamedType(LogOperation.Acquire.class, "acquire"),
        new NamedType(LogOperation.Append.class, "append"),
        new NamedType(LogOperation.Announce.class, "announce"),
        new NamedType(LogOperation.Form.class, "form"),
        new NamedType(LogOperation.Lost.class, "lost"),
        new NamedType(LogAnswer.Done.class, "done"),
        new NamedType(LogAnswer.Acquired.class, "acquired"),
        new NamedType(LogAnswer.Fenced.class, "fenced"),
        new NamedType(LogAnswer.Conflict.class, "conflict"));
    return mapper;
  }

  public static byte[] write(LogOperation operation) {
    return PackedEntry.pack(bytes(operation, LogOperation.class));
  }

  /** Returns the size that the JSON of a change has in an entry, after compression if any. */
  public static int packedBytes(byte[] json) {
    return PackedEntry.pack(json).length;
  }

  /** Serializes a change as it appears in a log entry. */
  public static byte[] json(CatalogChange change) {
    return bytes(change, CatalogChange.class);
  }

  /** Reads what {@link #json} wrote. */
  public static CatalogChange readChange(byte[] json) {
    return read(json, CatalogChange.class);
  }

  public static byte[] write(LogAnswer answer) {
    return bytes(answer, LogAnswer.class);
  }

  public static LogOperation readOperation(byte[] bytes) {
    return read(PackedEntry.unpack(bytes), LogOperation.class);
  }

  public static LogAnswer readAnswer(byte[] bytes) {
    return read(bytes, LogAnswer.class);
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
