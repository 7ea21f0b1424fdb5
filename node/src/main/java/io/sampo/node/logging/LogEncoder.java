package io.sampo.node.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EchoEncoder;
import com.fasterxml.jackson.core.JsonFactory;
import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator.Format;
import io.sampo.runtime.ErrorTextTruncator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Formats log events as text, or as JSON with the same fields as Qdrant's. Of the MDC, only
 * collection, shard, peer and term are included.
 */
final class LogEncoder extends EchoEncoder<ILoggingEvent> {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'").withZone(ZoneOffset.UTC);
  private static final List<String> CONTEXT = List.of("collection", "shard", "peer", "term");
  private static final Pattern CONTROL_CHARACTER = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]");

  /**
   * The maximum size of a log message or MDC value. They can be long if they include text from a
   * request.
   */
  private static final int MAX_TEXT_BYTES = 16 * 1024;

  private final JsonFactory json = new JsonFactory();
  private final Format format;

  LogEncoder(Format format) {
    this.format = format;
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    return switch (format) {
      case TEXT -> text(event).getBytes(StandardCharsets.UTF_8);
      case JSON -> json(event);
    };
  }

  private static String text(ILoggingEvent event) {
    var line = new StringBuilder(160);
    line.append(time(event));
    line.append(" ".repeat(6 - event.getLevel().levelStr.length())).append(event.getLevel());
    line.append(' ').append(event.getLoggerName()).append(": ");
    line.append(singleLine(message(event)));
    var context = context(event);
    if (!context.isEmpty()) {
      line.append(' ').append(singleLine(context.toString()));
    }
    line.append('\n');
    if (event.getThrowableProxy() != null) {
      line.append(stackTrace(event.getThrowableProxy()));
    }
    return line.toString();
  }

  private byte[] json(ILoggingEvent event) {
    var bytes = new ByteArrayOutputStream(200);
    try (var object = json.createGenerator(bytes)) {
      object.writeStartObject();
      object.writeStringField("timestamp", time(event));
      object.writeStringField("level", event.getLevel().levelStr);
      object.writeObjectFieldStart("fields");
      object.writeStringField("message", message(event));
      for (var member : context(event).entrySet()) {
        object.writeStringField(member.getKey(), member.getValue());
      }
      if (event.getThrowableProxy() != null) {
        object.writeStringField("error", stackTrace(event.getThrowableProxy()));
      }
      object.writeEndObject();
      object.writeStringField("target", event.getLoggerName());
      object.writeEndObject();
      object.writeRaw('\n');
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static String message(ILoggingEvent event) {
    return ErrorTextTruncator.abbreviate(
        String.valueOf(event.getFormattedMessage()), MAX_TEXT_BYTES);
  }

  private static String stackTrace(IThrowableProxy failure) {
    var trace = new StringBuilder();
    appendTrace(trace, "", failure);
    return trace.toString();
  }

  private static void appendTrace(StringBuilder trace, String prefix, IThrowableProxy failure) {
    var title = failure.getClassName() + ": " + failure.getMessage();
    trace.append(prefix).append(singleLine(ErrorTextTruncator.abbreviate(title, MAX_TEXT_BYTES)));
    trace.append('\n');
    ThrowableProxyUtil.subjoinSTEPArray(trace, 1, failure);
    for (var suppressed : failure.getSuppressed()) {
      appendTrace(trace, "Suppressed: ", suppressed);
    }
    if (failure.getCause() != null) {
      appendTrace(trace, "Caused by: ", failure.getCause());
    }
  }

  /**
   * Escapes line breaks and control characters, so that client input cannot inject fake log lines.
   */
  private static String singleLine(String text) {
    return CONTROL_CHARACTER
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement(escape(found.group().charAt(0))));
  }

  private static String escape(char control) {
    return switch (control) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default -> "\\u%04x".formatted((int) control);
    };
  }

  private static Map<String, String> context(ILoggingEvent event) {
    var known = new LinkedHashMap<String, String>();
    for (var name : CONTEXT) {
      var value = event.getMDCPropertyMap().get(name);
      if (value != null) {
        known.put(name, ErrorTextTruncator.abbreviate(value, MAX_TEXT_BYTES));
      }
    }
    return known;
  }

  private static String time(ILoggingEvent event) {
    return TIME.format(
        event.getInstant() == null
            ? Instant.ofEpochMilli(event.getTimeStamp())
            : event.getInstant());
  }
}
