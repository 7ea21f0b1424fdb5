package io.sampo.cluster.api.requests;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.sampo.storage.model.Profile;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;

/** Writes a profile as JSON, for REST and gRPC. */
public final class ProfileWriter {
  private static final JsonFactory ASCII =
      JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

  private ProfileWriter() {}

  public static void write(Profile profile, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeArrayFieldStart("advice");
    for (var advice : profile.advice()) {
      out.writeStartObject();
      out.writeStringField("code", advice.code());
      out.writeStringField("message", advice.message());
      out.writeEndObject();
    }
    out.writeEndArray();
    out.writeBooleanField("truncated", profile.truncated());
    out.writeFieldName("root");
    write(profile.root(), out);
    out.writeEndObject();
  }

  /** Returns JSON of printable ASCII, truncated to fit a header of {@code maxChars} if possible. */
  public static String toHeader(Profile profile, int maxChars) {
    var fitting = profile;
    var json = toAscii(fitting);
    for (int steps = profile.root().all().size(); json.length() > maxChars && steps > 1; ) {
      steps = Math.clamp((long) steps * maxChars / json.length(), 1, steps - 1);
      fitting = fitting.truncate(steps);
      json = toAscii(fitting);
    }
    while (json.length() > maxChars && !fitting.advice().isEmpty()) {
      var advice = fitting.advice();
      fitting = new Profile(fitting.root(), advice.subList(0, advice.size() - 1), true);
      json = toAscii(fitting);
    }
    return json;
  }

  private static String toAscii(Profile profile) {
    var text = new StringWriter();
    try (var out = ASCII.createGenerator(text)) {
      write(profile, out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString().replace("\u007f", "\\u007f");
  }

  private static void write(Profile.Step step, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeStringField("name", step.name());
    out.writeNumberField("peer", step.peer().value());
    out.writeNumberField("start_ms", millis(step.startNanos()));
    out.writeNumberField("duration_ms", millis(step.durationNanos()));
    out.writeObjectFieldStart("details");
    for (var detail : step.details().entrySet()) {
      out.writeFieldName(detail.getKey().label());
      switch (detail.getValue()) {
        case Long nanos when detail.getKey().isDuration() -> out.writeNumber(millis(nanos));
        case Long number -> out.writeNumber(number);
        case Boolean flag -> out.writeBoolean(flag);
        case Object text -> out.writeString(text.toString());
      }
    }
    out.writeEndObject();
    out.writeArrayFieldStart("steps");
    for (var inner : step.steps()) {
      write(inner, out);
    }
    out.writeEndArray();
    out.writeEndObject();
  }

  /** Converts to milliseconds, rounded to microseconds. */
  public static double millis(long nanos) {
    return Math.round(nanos / 1e3) / 1e3;
  }
}
