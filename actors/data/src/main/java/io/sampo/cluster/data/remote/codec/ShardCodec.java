package io.sampo.cluster.data.remote.codec;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.FacetPage;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.ShardReadRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.Objects;

/**
 * Encodes and decodes shard requests and responses. It uses CBOR, except for searches ({@link
 * SearchCodec}) and upserts ({@link WriteCodec}). Unknown fields are ignored. Points are encoded as
 * arrays, without field names.
 */
public final class ShardCodec {
  private static final ObjectMapper CBOR = mapper();

  @JsonIgnoreProperties("prefetch")
  private interface HitMixin {}

  /** Omits what is derived, and optional fields that are not set. */
  @JsonIgnoreProperties("bare")
  @SuppressWarnings("unused") // Jackson reads the annotations
  private interface ReadMixin {
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    boolean mayDraw();

    @JsonInclude(JsonInclude.Include.NON_NULL)
    FacetPage page();
  }

  /** Keeps the bytes of a range whose doubles are exact as 0.6.0 writes them. */
  @SuppressWarnings("unused") // Jackson reads the annotations
  private interface RangeMixin {
    @JsonInclude(JsonInclude.Include.NON_NULL)
    Condition.Range.Remainders remainders();
  }

  private ShardCodec() {}

  private static ObjectMapper mapper() {
    var mapper =
        CBORMapper.builder(factory())
            .configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, false)
            .addModule(CatalogCodec.values())
            .addModule(new CompactCborModule())
            .addMixIn(ScoredPoint.class, HitMixin.class)
            .addMixIn(ShardReadRequest.class, ReadMixin.class)
            .addMixIn(Condition.Range.class, RangeMixin.class)
            .build();
    for (var type : List.of(Point.class, PointRecord.class, ScoredPoint.class)) {
      mapper.configOverride(type).setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.ARRAY));
    }
    mapper.setAnnotationIntrospector(
        AnnotationIntrospector.pair(
            new SealedTypeIntrospector(), new JacksonAnnotationIntrospector()));
    return mapper;
  }

  /** Creates a CBOR factory without length limits, since keys and filter strings have none. */
  private static CBORFactory factory() {
    return CBORFactory.builder()
        .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
        .streamReadConstraints(
            StreamReadConstraints.builder()
                .maxNameLength(Integer.MAX_VALUE)
                .maxStringLength(Integer.MAX_VALUE)
                .build())
        .build();
  }

  public static byte[] write(Object value, Class<?> as) {
    var search = SearchCodec.write(value);
    var form = search == null ? WriteCodec.write(value) : search;
    return form == null ? writeCbor(value, as) : form;
  }

  public static <T> T read(byte[] bytes, Class<T> as) {
    if (SearchCodec.matches(bytes)) {
      return as.cast(SearchCodec.read(bytes));
    }
    return WriteCodec.matches(bytes) ? as.cast(WriteCodec.read(bytes)) : readCbor(bytes, as);
  }

  /** Encodes a filter as text for the catalog: its CBOR, in Base64. */
  public static String writeFilter(Filter filter) {
    return Base64.getEncoder().encodeToString(writeCbor(filter, Filter.class));
  }

  public static Filter readFilter(String text) {
    return readCbor(Base64.getDecoder().decode(text), Filter.class);
  }

  /** Returns a CBOR request's type name without decoding the rest; empty for other messages. */
  static String nameOfRequest(byte[] bytes) {
    try (var parser = CBOR.createParser(bytes)) {
      for (var token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token == JsonToken.FIELD_NAME
            && parser.currentName().equals(SealedTypeIntrospector.KIND)) {
          return Objects.requireNonNullElse(parser.nextTextValue(), "");
        }
      }
      return "";
    } catch (IOException _) {
      return ""; // the full decoding reports the error
    }
  }

  static byte[] writeCbor(Object value, Class<?> as) {
    return JsonMappers.bytes(CBOR.writerFor(as), value);
  }

  static <T> T readCbor(byte[] bytes, Class<T> as) {
    try {
      return CBOR.readValue(bytes, as);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot decode a shard message", e);
    }
  }
}
