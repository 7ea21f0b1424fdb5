package io.sampo.storage.payload;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.JsonPath.Step;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A compiled payload selector, reusable for many payloads. It walks a payload top-down and copies
 * parts without decoding. Array elements match only {@code []}, never a numeric index. Immutable.
 */
public final class PayloadProjection {
  private final PayloadSelector selector;
  private final Node root = new Node();

  /** A node of the trie of the paths. It does not change after the projection's construction. */
  private static final class Node {
    /** The keys are in UTF-8, so that those of a payload need no decoding. */
    private final Map<ByteBuffer, Node> members = new HashMap<>();

    private @Nullable Node elements;
    private boolean endsPath;

    void add(JsonPath path) {
      var node = this;
      for (var step : path.steps()) {
        switch (step) {
          case Step.Key(var name) -> {
            var key = ByteBuffer.wrap(name.getBytes(StandardCharsets.UTF_8));
            node = node.members.computeIfAbsent(key, _ -> new Node());
          }
          case Step.Each _ -> {
            node.elements = Objects.requireNonNullElseGet(node.elements, Node::new);
            node = node.elements;
          }
          case Step.Index _ -> {
            return;
          }
        }
      }
      node.endsPath = true;
    }

    /** Returns the node for the member whose key is at offset {@code key}. */
    @Nullable Node member(byte[] bytes, int key) {
      return members.get(ByteBuffer.wrap(bytes, Cbor.content(bytes, key), Cbor.count(bytes, key)));
    }
  }

  private PayloadProjection(PayloadSelector selector, List<JsonPath> paths) {
    this.selector = selector;
    paths.forEach(root::add);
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
    project(payload.cbor(), 0, root, include, writer);
    return writer.toPayload();
  }

  /**
   * Copies the CBOR value at offset {@code at} with only these paths, or without them, and returns
   * its end offset.
   */
  private static int project(
      byte[] bytes, int at, @Nullable Node paths, boolean include, CborWriter writer) {
    boolean isArray = Cbor.isArray(bytes, at);
    if ((!isArray && !Cbor.isMap(bytes, at)) || paths == null || paths.endsPath) {
      return copy(bytes, at, writer);
    }
    int count = begin(bytes, at, isArray, writer);
    int next = Cbor.content(bytes, at);
    for (int i = 0; i < count; i++) {
      int value = isArray ? next : Cbor.skip(bytes, next);
      var inside = isArray ? paths.elements : paths.member(bytes, next);
      boolean isDropped = include ? inside == null : inside != null && inside.endsPath;
      if (isDropped) {
        next = Cbor.skip(bytes, value);
      } else {
        writer.rawKey(bytes, next, value - next);
        next = project(bytes, value, inside, include, writer);
      }
    }
    writer.end();
    return next;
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
}
