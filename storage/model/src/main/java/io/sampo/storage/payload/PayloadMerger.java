package io.sampo.storage.payload;

import io.sampo.storage.model.JsonPath.Step;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.RejectedException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/**
 * Merges changes into a CBOR payload at a path ({@code set_payload}). Values off the path are
 * copied without decoding, so recursion is only as deep as the path.
 */
final class PayloadMerger {
  /**
   * Maximum bytes that one merge may add to a payload. A path with {@code []} copies the changes
   * into every array element, which multiplies their size.
   */
  private static final int MAX_REPEATED_BYTES = 16 << 20;

  private static final int ABSENT = -1;

  private final byte[] bytes;
  private final byte[] changes;
  private final Map<String, Integer> changed;
  private final List<Step> steps;
  private final CborWriter writer;
  private final long maxBytes;

  PayloadMerger(Payload payload, Payload changes, List<Step> steps) {
    this.bytes = payload.cbor();
    this.changes = changes.cbor();
    this.changed = PayloadEditor.valuesByName(changes, _ -> true);
    this.steps = steps;
    this.writer = new CborWriter(bytes.length + this.changes.length);
    this.maxBytes =
        steps.contains(new Step.Each())
            ? (long) bytes.length + this.changes.length + MAX_REPEATED_BYTES
            : Long.MAX_VALUE;
  }

  Payload result() {
    write(0, 0);
    return writer.toPayload();
  }

  /**
   * Writes the CBOR value at offset {@code at} with the changes applied. {@code step} is the index
   * of the next path step to follow.
   */
  private void write(int at, int step) {
    if (writer.size() > maxBytes) {
      throw RejectedException.badInput(
          "Setting this payload in every array element would add more than %d bytes to a point"
              .formatted(MAX_REPEATED_BYTES));
    }
    if (step == steps.size()) {
      merge(at);
      return;
    }
    switch (steps.get(step)) {
      case Step.Key(var name) -> member(at, name, step + 1);
      case Step.Index(var index) -> elements(at, index, index, step + 1);
      case Step.Each _ -> elements(at, 0, Integer.MAX_VALUE, step + 1);
    }
  }

  private void member(int at, String name, int nextStep) {
    writer.beginMap();
    boolean found = false;
    if (at != ABSENT && Cbor.isMap(bytes, at)) {
      int key = Cbor.content(bytes, at);
      for (int left = Cbor.count(bytes, at); left > 0; left--) {
        int value = Cbor.skip(bytes, key);
        writer.rawKey(bytes, key, value - key);
        if (Cbor.string(bytes, key).equals(name)) {
          found = true;
          write(value, nextStep);
          key = Cbor.skip(bytes, value);
        } else {
          key = writer.copy(bytes, value);
        }
      }
    }
    if (!found) {
      writer.key(name);
      write(ABSENT, nextStep);
    }
    writer.end();
  }

  private void elements(int at, int first, int last, int nextStep) {
    writer.beginArray();
    if (at != ABSENT && Cbor.isArray(bytes, at)) {
      int count = Cbor.count(bytes, at);
      int element = Cbor.content(bytes, at);
      for (int i = 0; i < count; i++) {
        if (i >= first && i <= last) {
          write(element, nextStep);
          element = Cbor.skip(bytes, element);
        } else {
          element = writer.copy(bytes, element);
        }
      }
    }
    writer.end();
  }

  private void merge(int at) {
    writer.beginMap();
    var replaced = new HashSet<String>();
    if (at != ABSENT && Cbor.isMap(bytes, at)) {
      int key = Cbor.content(bytes, at);
      for (int left = Cbor.count(bytes, at); left > 0; left--) {
        int value = Cbor.skip(bytes, key);
        var name = Cbor.string(bytes, key);
        var replacement = changed.get(name);
        if (replacement == null) {
          writer.rawKey(bytes, key, value - key);
          key = writer.copy(bytes, value);
        } else {
          replaced.add(name);
          put(name, replacement);
          key = Cbor.skip(bytes, value);
        }
      }
    }
    changed.forEach((name, value) -> {
      if (!replaced.contains(name)) {
        put(name, value);
      }
    });
    writer.end();
  }

  private void put(String name, int value) {
    if (!Cbor.isNull(changes, value)) {
      writer.key(name);
      writer.copy(changes, value);
    }
  }
}
