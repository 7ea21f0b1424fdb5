package io.sampo.storage.model;

import java.util.List;

/**
 * An edit of whole top-level keys in one point's payload.
 *
 * @param set the keys to set, with their complete values, which may be null
 * @param removed the keys to remove, disjoint from {@code set}
 */
public record PayloadKeyEdit(PointId id, Payload set, List<String> removed) {
  public PayloadKeyEdit {
    removed = List.copyOf(removed);
  }
}
