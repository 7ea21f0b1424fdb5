package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Response;
import io.sampo.harness.Waits;
import io.sampo.peers.ClusterTestBase;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a pause of the peer that holds a shard's only replica. */
@Tag("extended")
class SilentPeerClusterTest extends ClusterTestBase {

  @Test
  void requestsWaitForAPausedPeer() {
    var cluster = clusters.shared();
    var collection = ReplicatedCollection.create(cluster, 1, 1, 1);
    var holder = collection.holders().getFirst();
    collection.write(holder, 1, 1);
    holder.pause();
    var asked = cluster.running().getFirst();
    var path = collection.path() + "/points/count?timeout=";

    var patient = Waits.start(() -> asked.post(path + 60, "{}"));
    var write = Waits.start(() -> collection.upsert(asked, 1, 2));
    var info = Waits.start(() -> asked.get(collection.path()));
    var backup = Waits.start(() -> asked.post("/backups", ""));
    var hasty = asked.post(path + 2, "{}");
    holder.resume();

    assertThat(hasty.toString()).containsAnyOf("sends no heartbeats", "Timeout");
    assertThat(List.of(patient.join(), write.join(), info.join(), backup.join()))
        .allMatch(Response::isOk);
    assertThat(patient.join().toString()).contains("\"count\":1");
    var name = backup.join().result().path("name").asText();
    asked.delete("/backups/" + name).require(200);
  }
}
