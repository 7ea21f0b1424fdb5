package io.sampo.cluster.api.requests;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Profile;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Writes a profile as JSON, for REST and gRPC. */
public final class ProfileWriter {
  private static final JsonFactory ASCII =
      JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

  private record Explanation(List<Profile.Advice> advice, boolean truncated, Step root) {}

  private record Step(
      String name,
      PeerId peer,
      double startMs,
      double durationMs,
      Map<String, Object> details,
      List<Step> steps) {}

  private ProfileWriter() {}

  public static void write(Profile profile, JsonGenerator out) throws IOException {
    ApiJson.write(
        new Explanation(profile.advice(), profile.truncated(), describe(profile.root())), out);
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

  private static Step describe(Profile.Step step) {
    var details = new LinkedHashMap<String, Object>();
    for (var entry : step.details().entrySet()) {
      var detail = entry.getKey();
      var value = entry.getValue();
      details.put(
          detail.label(),
          detail.isDuration() && value instanceof Long nanos ? millis(nanos) : value);
    }
    return new Step(
        step.name(),
        step.peer(),
        millis(step.startNanos()),
        millis(step.durationNanos()),
        details,
        step.steps().stream().map(ProfileWriter::describe).toList());
  }

  /** Converts to milliseconds, rounded to microseconds. */
  public static double millis(long nanos) {
    return Math.round(nanos / 1e3) / 1e3;
  }
}
