package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.Clusters;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a pause of the peer that holds a shard's only replica. */
@Timeout(240)
@Tag("extended")
class SilentPeerClusterTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void requestsWaitForAPausedPeer() {
    var cluster = clusters.shared();
    var collection = ReplicatedCollection.create(cluster, 1, 1, 1);
    var holder = collection.holders().getFirst();
    assertThat(collection.upsert(holder, 1, 1, "weak")).matches(RequestOutcome::isOk);
    holder.pause();
    var asked = cluster.running().getFirst();
    var path = "/collections/" + collection.name() + "/points/count?timeout=";

    var patient = inBackground(() -> asked.send("POST", path + 60, Optional.of("{}"), TIMEOUT));
    var write = inBackground(() -> collection.upsert(asked, 1, 2, "weak"));
    var info = inBackground(() -> asked.get("/collections/" + collection.name()));
    var backup = inBackground(() -> asked.send("POST", "/backups", Optional.empty(), TIMEOUT));
    var hasty = asked.send("POST", path + 2, Optional.of("{}"), TIMEOUT);
    holder.resume();

    assertThat(hasty.toString()).containsAnyOf("sends no heartbeats", "Timeout");
    assertThat(List.of(patient.join(), write.join(), info.join(), backup.join()))
        .allMatch(RequestOutcome::isOk);
    assertThat(patient.join().toString()).contains("\"count\":1");
    var name = ((RequestOutcome.Responded) backup.join()).result().path("name").asText();
    assertThat(asked.send("DELETE", "/backups/" + name, Optional.empty(), TIMEOUT))
        .matches(RequestOutcome::isOk);
  }

  private static CompletableFuture<RequestOutcome> inBackground(Supplier<RequestOutcome> request) {
    return CompletableFuture.supplyAsync(request, Thread::startVirtualThread);
  }
}
