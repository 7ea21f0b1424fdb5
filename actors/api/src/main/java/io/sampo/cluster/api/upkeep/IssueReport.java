package io.sampo.cluster.api.upkeep;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An {@link Issue} as {@code GET /issues} lists it. Only a peer's fault has the components from
 * {@code cause} to {@code links}.
 */
public record IssueReport(
    String id,
    String description,
    Solution solution,
    @Nullable String cause,
    @Nullable String severity,
    @Nullable Long peerId,
    @Nullable String since,
    @Nullable List<Link> links,
    String timestamp,
    @Nullable String relatedCollection) {

  /** A command accepts an issue that has no solution. */
  public IssueReport {
    solution = solution == null ? new Solution(null, null) : solution;
  }

  public record Listing(List<IssueReport> issues) {}

  /** Either advice, or a request that resolves the issue. */
  public record Solution(@Nullable String refactor, @Nullable Immediate immediate) {}

  public record Immediate(String message, Action action) {}

  public record Action(
      String method, String uri, Map<String, String> headers, Map<String, String> body) {}

  public record Link(long from, long to) {}
}
