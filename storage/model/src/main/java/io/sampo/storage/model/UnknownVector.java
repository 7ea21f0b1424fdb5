package io.sampo.storage.model;

import java.util.Collection;
import java.util.stream.Collectors;

/**
 * The errors for a vector name that a collection lacks. Each starts with Qdrant's message, which
 * clients may match, and then lists the existing names.
 */
public record UnknownVector(String name, Collection<String> existing) {
  private static final int MAX_LISTED = 20;

  public Rejection notExisting() {
    return withNames("Not existing vector name error: " + name);
  }

  public Rejection notConfigured() {
    return withNames("Vector with name " + name + " is not configured in this collection");
  }

  private Rejection withNames(String message) {
    var names =
        existing.stream()
            .sorted()
            .limit(MAX_LISTED)
            .map(vector -> vector.isEmpty() ? "the unnamed vector" : "`" + vector + "`")
            .collect(Collectors.joining(", "));
    var rest =
        existing.size() > MAX_LISTED ? " and " + (existing.size() - MAX_LISTED) + " more" : "";
    return new Rejection.BadInput(
        message + " (existing vectors: " + (names.isEmpty() ? "none" : names + rest) + ")");
  }
}
