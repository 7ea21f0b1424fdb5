package io.sampo.storage.payload;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.JsonPath.Step;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A compiled payload selector, reusable for many payloads. It walks a payload top-down and copies
 * parts without decoding. In a selector, array elements match only {@code []}, never a numeric
 * index. Immutable.
 */
public final class PayloadProjection {
  private final PayloadSelector selector;
  private final Node root = new Node();

  /** A node of the trie of the paths. It does not change after the projection's construction. */
  private static final class Node {
    /** The end of every path. It is shared, so that a key takes only its entry in a map. */
    static final Node END = new Node();

    /** Strings are comparable, which keeps a lookup fast even if many keys have one hash. */
    private final Map<String, Node> members = new HashMap<>();

    private @Nullable Node elements;

    /** The paths into single array elements, which only a removal has. */
    private @Nullable Map<Integer, Node> byIndex;

    void add(JsonPath path, boolean followsIndexes) {
      var node = this;
      for (int i = 0; i < path.steps().size() && node != END; i++) {
        boolean isLast = i == path.steps().size() - 1;
        switch (path.steps().get(i)) {
          case Step.Key(var name) ->
              node = node.members.compute(name, (_, known) -> next(known, isLast));
          case Step.Each _ -> {
            node.elements = next(node.elements, isLast);
            node = node.elements;
          }
          case Step.Index(var index) -> {
            if (isLast || !followsIndexes) {
              return;
            }
            node.byIndex = Objects.requireNonNullElseGet(node.byIndex, HashMap::new);
            node = node.byIndex.computeIfAbsent(index, _ -> new Node());
          }
        }
      }
    }

    private static Node next(@Nullable Node known, boolean isLast) {
      return isLast ? END : Objects.requireNonNullElseGet(known, Node::new);
    }
  }

  private PayloadProjection(PayloadSelector selector, List<JsonPath> paths) {
    this.selector = selector;
    paths.forEach(path -> root.add(path, false));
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
      case PayloadSelector.Include _ -> select(payload, root, true);
      case PayloadSelector.Exclude _ -> select(payload, root, false);
    };
  }

  /** Implements {@link PayloadEditor#delete}: an exclusion whose paths may pass an array index. */
  static Payload remove(Payload payload, List<JsonPath> paths) {
    var root = new Node();
    paths.forEach(path -> root.add(path, true));
    return select(payload, root, false);
  }

  private static Payload select(Payload payload, Node root, boolean include) {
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
    if ((!isArray && !Cbor.isMap(bytes, at)) || paths == null || paths == Node.END) {
      return writer.copy(bytes, at);
    }
    writer.beginLike(bytes, at);
    int count = Cbor.count(bytes, at);
    int next = Cbor.content(bytes, at);
    for (int i = 0; i < count; i++) {
      int value = isArray ? next : Cbor.skip(bytes, next);
      var inside = isArray ? paths.elements : paths.members.get(Cbor.string(bytes, next));
      var ofIndex = isArray && paths.byIndex != null ? paths.byIndex.get(i) : null;
      boolean isDropped = include ? inside == null : inside == Node.END;
      if (isDropped) {
        next = Cbor.skip(bytes, value);
      } else if (ofIndex != null && inside != null) {
        // Paths with this index and paths with `[]` both apply, one after the other.
        var rest = new CborWriter();
        next = project(bytes, value, ofIndex, include, rest);
        project(rest.toBytes(), 0, inside, include, writer);
      } else {
        writer.rawKey(bytes, next, value - next);
        next = project(bytes, value, ofIndex == null ? inside : ofIndex, include, writer);
      }
    }
    writer.end();
    return next;
  }
}
