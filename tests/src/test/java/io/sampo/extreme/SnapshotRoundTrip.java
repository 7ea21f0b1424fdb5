package io.sampo.extreme;

import io.sampo.harness.Json;
import java.net.URI;
import java.util.Map;

/** Takes a snapshot of one collection and recovers another from it, by a URL of the node itself. */
final class SnapshotRoundTrip {
  private SnapshotRoundTrip() {}

  static void run(Target source, Target destination, URI node, Sender sender) {
    var created = sender.fetch(new Request.Rest("POST", source.path() + "/snapshots", null));
    if (!created.succeeded()) {
      return;
    }
    var name = Json.parse(created.text()).at("/result/name").asText();
    var snapshot = source.path() + "/snapshots/" + Target.encode(name);
    var location = Map.of("location", node + snapshot);
    sender.send(new Request.Rest("DELETE", destination.path(), null));
    sender.send(new Request.Rest("PUT", destination.path() + "/snapshots/recover", location));
    sender.send(new Request.Rest("DELETE", snapshot, null));
  }
}
