package io.sampo.storage.payload;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.JsonPath.Step;
import io.sampo.storage.model.Payload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Removes paths from a CBOR payload, using a trie of the paths. Values off the paths are copied
 * without decoding, so recursion is only as deep as the paths.
 */
final class PayloadKeyRemover {
  private final Map<Step, PayloadKeyRemover> below = new HashMap<>();

  /** True if a path ends at this node. */
  private boolean removes;

  private PayloadKeyRemover() {}

  static Payload apply(Payload payload, List<JsonPath> paths) {
    var root = new PayloadKeyRemover();
    for (var path : paths) {
      var node = root;
      for (var step : path.steps()) {
        node = node.below.computeIfAbsent(step, _ -> new PayloadKeyRemover());
      }
      node.removes = !(path.steps().getLast() instanceof Step.Index);
    }
    var writer = new CborWriter(payload.cbor().length);
    write(payload.cbor(), 0, List.of(root), writer);
    return writer.toPayload();
  }

  /** Copies the CBOR value at offset {@code at} without the paths in these trie nodes. */
  private static void write(
      byte[] bytes, int at, List<PayloadKeyRemover> nodes, CborWriter writer) {
    boolean isArray = Cbor.isArray(bytes, at);
    if (nodes.isEmpty() || !(isArray || Cbor.isMap(bytes, at))) {
      writer.copy(bytes, at);
      return;
    }
    writer.beginLike(bytes, at);
    int count = Cbor.count(bytes, at);
    int next = Cbor.content(bytes, at);
    for (int i = 0; i < count; i++) {
      int value = isArray ? next : Cbor.skip(bytes, next);
      var inside =
          isArray
              ? following(nodes, new Step.Index(i), new Step.Each())
              : following(nodes, new Step.Key(Cbor.string(bytes, next)));
      if (inside.stream().noneMatch(node -> node.removes)) {
        writer.rawKey(bytes, next, value - next);
        write(bytes, value, inside, writer);
      }
      next = Cbor.skip(bytes, value);
    }
    writer.end();
  }

  private static List<PayloadKeyRemover> following(List<PayloadKeyRemover> nodes, Step... steps) {
    var found = new ArrayList<PayloadKeyRemover>();
    for (var node : nodes) {
      for (var step : steps) {
        var child = node.below.get(step);
        if (child != null) {
          found.add(child);
        }
      }
    }
    return found;
  }
}
