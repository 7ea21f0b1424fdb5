package io.sampo.node.logging;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.netty.util.NetUtil;
import io.sampo.cluster.api.access.AuditEvent;
import io.sampo.cluster.api.access.Credentials;
import io.sampo.node.config.AuditKeys;
import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.storage.model.ShardKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes an audit event as a line of JSON: Qdrant's fields, then Sampo's own. Thread-safe. */
record AuditLineEncoder(NodeConfig config) {
  /** Length limit of a logged field; fits any collection name of 255 four-byte characters. */
  private static final int MAX_FIELD_BYTES = 1024;

  /** Qdrant's limit. */
  private static final int MAX_TRACING_ID_LENGTH = 256;

  private static final JsonFactory JSON = new JsonFactory();

  byte[] encode(AuditEvent event, Instant timestamp) {
    var request = event.request();
    var credentials = Credentials.in(request.headers());
    var line = new ByteArrayOutputStream(400);
    try (var out = JSON.createGenerator(line)) {
      out.writeStartObject();
      write(out, "timestamp", timestamp.toString());
      write(out, "method", event.method());
      write(
          out,
          "api",
          config.get(AuditKeys.LOG_API) || event.method() == null ? request.path() : null);
      write(out, "auth_type", event.authType());
      write(out, "subject", credentials.subject());
      write(out, "remote", remote(request));
      write(out, "collection", event.collection());
      write(out, "tracing_id", tracingId(request));
      write(out, "result", event.denial() == null ? "ok" : "denied");
      write(out, "error", event.denial());
      write(out, "operation", request.operation());
      out.writeNumberField("status", event.status());
      write(out, "client", client(request));
      write(out, "shown", credentials.kind().name().toLowerCase(Locale.ROOT));
      write(out, event.shardKeys());
      out.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    line.write('\n');
    return line.toByteArray();
  }

  private static void write(JsonGenerator out, String name, @Nullable String value)
      throws IOException {
    if (value != null) {
      out.writeStringField(name, ErrorTextTruncator.abbreviate(value, MAX_FIELD_BYTES));
    }
  }

  /** Writes the token's first shard keys, up to the length limit of a field. */
  private static void write(JsonGenerator out, Set<ShardKey> keys) throws IOException {
    if (keys.isEmpty()) {
      return;
    }
    out.writeArrayFieldStart("shard_keys");
    int bytes = 0;
    for (var key : keys) {
      bytes += key.shown().getBytes(StandardCharsets.UTF_8).length + 1;
      if (bytes > MAX_FIELD_BYTES) {
        break;
      }
      switch (key) {
        case ShardKey.Name(var name) -> out.writeString(name);
        case ShardKey.Num _ -> out.writeNumber(key.shown());
      }
    }
    out.writeEndArray();
  }

  /** Returns a trusted proxy's whole header, or else the address in the form of RFC 5952. */
  private @Nullable String remote(AuditEvent.Request request) {
    return firstHeader(request, "forwarded", "x-forwarded-for")
        .filter(_ -> config.get(AuditKeys.TRUST_FORWARDED))
        .or(() -> request.from().map(NetUtil::toAddressString))
        .orElse(null);
  }

  /** Returns the client's address. In X-Forwarded-For, the entries after the first are proxies. */
  private String client(AuditEvent.Request request) {
    return firstHeader(request, "x-forwarded-for")
        .filter(_ -> config.get(AuditKeys.TRUST_FORWARDED))
        .map(all -> all.split(",", 2)[0].strip())
        .filter(first -> !first.isEmpty())
        .or(() -> request.from().map(InetAddress::getHostAddress))
        .orElse("");
  }

  private static @Nullable String tracingId(AuditEvent.Request request) {
    return firstHeader(request, "x-request-id", "x-tracing-id", "traceparent")
        .map(id -> id.codePoints().limit(MAX_TRACING_ID_LENGTH).toArray())
        .map(codePoints -> new String(codePoints, 0, codePoints.length))
        .orElse(null);
  }

  private static Optional<String> firstHeader(AuditEvent.Request request, String... names) {
    return Stream.of(names).map(request.headers()).flatMap(Optional::stream).findFirst();
  }
}
