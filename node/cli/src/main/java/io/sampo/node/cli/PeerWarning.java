package io.sampo.node.cli;

import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.ClusterInspector;
import io.sampo.node.cli.session.Session;
import java.util.List;

/** Warns that a list may be incomplete, because a peer does not respond or a file is damaged. */
final class PeerWarning {
  private PeerWarning() {}

  /**
   * Prints the warning if it applies.
   *
   * @param items what is listed, in the plural
   * @param warnings those of the response, which a server before 0.6.0 does not send
   * @return true if all peers respond, so that an empty list means that there is nothing
   */
  static boolean checkPeers(Session session, String items, List<String> warnings)
      throws InterruptedException {
    if (!warnings.isEmpty()) {
      warnings.forEach(session::warn);
      return false;
    }
    try {
      var silent = ClusterInspector.silentPeers(session.client());
      if (!silent.isEmpty()) {
        session.warn(
            "Unless all peers share one store, the list lacks the %s of those that do not respond: %s"
                .formatted(items, String.join(", ", silent)));
      }
      return silent.isEmpty();
    } catch (AdminException e) {
      // The list has arrived, and is still worth printing.
      session.warn(
          "Cannot tell whether all peers have listed their %s: %s"
              .formatted(items, e.getMessage()));
      return false;
    }
  }
}
