package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.Clusters;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the loss of the peer that holds a shard's only replica. */
@Timeout(120)
class LostShardClusterTest {
  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void readsAndWritesNameThePeerInPlainWords() {
    var cluster = clusters.direct(2);
    cluster.start();
    var collection = ReplicatedCollection.create(cluster, 1, 1, 1);
    var holder = collection.holders().getFirst();
    long id = collection.states(holder).orElseThrow().peer();

    holder.kill();

    var asked = cluster.running().getFirst();
    for (var response : List.of(collection.count(asked), collection.upsert(asked, 1, 1, "weak"))) {
      assertThat(response.toString())
          .contains("status=500", "peer " + id + " ")
          .doesNotContain("io.sampo", "java.");
    }
  }
}
