package io.sampo.storage.payload;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.JsonPath.Step;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A compiled payload selector, reusable for many payloads. It walks a payload top-down and copies
 * parts without decoding. Array elements match only {@code []}, never a numeric index. Immutable.
 */
public final class PayloadProjection {
  private final PayloadSelector selector;
  private final List<Pattern> patterns;

  /**
   * The steps of a path that are not yet matched. If the first one is a key, {@code name} is that
   * key in UTF-8.
   */
  private record Pattern(List<Step> steps, byte @Nullable [] name) {
    Pattern(List<Step> steps) {
      this(
          steps,
          !steps.isEmpty() && steps.getFirst() instanceof Step.Key(var name)
              ? name.getBytes(StandardCharsets.UTF_8)
              : null);
    }

    Pattern rest() {
      return new Pattern(steps.subList(1, steps.size()));
    }

    boolean isWalked() {
      return steps.isEmpty();
    }

    boolean isEach() {
      return steps.getFirst() instanceof Step.Each;
    }
  }

  private PayloadProjection(PayloadSelector selector, List<JsonPath> paths) {
    this.selector = selector;
    patterns = paths.stream().map(path -> new Pattern(path.steps())).toList();
  }

  public static PayloadProjection of(PayloadSelector selector) {
    return switch (selector) {
      case PayloadSelector.All _, PayloadSelector.None _ ->
          new PayloadProjection(selector, List.of());
      case PayloadSelector.Include(var paths) -> new PayloadProjection(selector, paths);
      case PayloadSelector.Exclude(var paths) -> new PayloadProjection(selector, paths);
    };
  }

  /** Returns true if no payload is selected, so none needs to be loaded. */
  public boolean isNone() {
    return selector instanceof PayloadSelector.None;
  }

  /** Returns the selected part, or {@code null} if no payload is selected. */
  public @Nullable Payload apply(Payload payload) {
    return switch (selector) {
      case PayloadSelector.All _ -> payload;
      case PayloadSelector.None _ -> null;
      case PayloadSelector.Include _ -> select(payload, true);
      case PayloadSelector.Exclude _ -> select(payload, false);
    };
  }

  private Payload select(Payload payload, boolean include) {
    var writer = new CborWriter(payload.cbor().length);
    project(payload.cbor(), 0, patterns, include, writer);
    return writer.toPayload();
  }

  /**
   * Copies the CBOR value at offset {@code at} with only these paths, or without them, and returns
   * its end offset.
   */
  private static int project(
      byte[] bytes, int at, List<Pattern> patterns, boolean include, CborWriter writer) {
    boolean isArray = Cbor.isArray(bytes, at);
    if ((!isArray && !Cbor.isMap(bytes, at)) || keepsAll(patterns, include)) {
      return copy(bytes, at, writer);
    }
    var onElements = isArray ? onElements(patterns) : List.<Pattern>of();
    int count = begin(bytes, at, isArray, writer);
    int next = Cbor.content(bytes, at);
    for (int i = 0; i < count; i++) {
      int value = isArray ? next : Cbor.skip(bytes, next);
      var inside = isArray ? onElements : onMember(bytes, next, patterns);
      // A value is dropped if the opposite selection keeps all of it.
      if (keepsAll(inside, !include)) {
        next = Cbor.skip(bytes, value);
      } else {
        writer.rawKey(bytes, next, value - next);
        next = project(bytes, value, inside, include, writer);
      }
    }
    writer.end();
    return next;
  }

  private static boolean keepsAll(List<Pattern> patterns, boolean include) {
    return include ? patterns.stream().anyMatch(Pattern::isWalked) : patterns.isEmpty();
  }

  private static int begin(byte[] bytes, int at, boolean isArray, CborWriter writer) {
    if (isArray) {
      writer.beginArray();
    } else {
      writer.beginMap();
    }
    return Cbor.count(bytes, at);
  }

  private static int copy(byte[] bytes, int at, CborWriter writer) {
    int end = Cbor.skip(bytes, at);
    writer.raw(bytes, at, end - at);
    return end;
  }

  private static List<Pattern> onElements(List<Pattern> patterns) {
    return patterns.stream().filter(Pattern::isEach).map(Pattern::rest).toList();
  }

  private static List<Pattern> onMember(byte[] bytes, int name, List<Pattern> patterns) {
    int start = Cbor.content(bytes, name);
    int end = start + Cbor.count(bytes, name);
    var matching = new ArrayList<Pattern>();
    for (var pattern : patterns) {
      byte[] wanted = pattern.name();
      if (wanted != null && Arrays.equals(bytes, start, end, wanted, 0, wanted.length)) {
        matching.add(pattern.rest());
      }
    }
    return matching;
  }
}
