package io.sampo.cluster.control.catalog.model;

import java.util.List;

/**
 * The names that an operator has told a standby to follow, which may be aliases. It is stored
 * beside the link.
 *
 * @param collections what the names have resolved to. A link with other collections was written by
 *     0.3.0, and this selection does not apply to it.
 */
public record Selection(List<String> names, List<String> collections) {
  public Selection {
    names = List.copyOf(names);
    collections = List.copyOf(collections);
  }
}
