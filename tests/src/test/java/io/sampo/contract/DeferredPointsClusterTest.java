package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Json;
import io.sampo.harness.Waits;
import io.sampo.peers.SharedClusterTestBase;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With {@code prevent_unoptimized}, {@code wait=true} means readable on every replica. */
@Tag("extended")
class DeferredPointsClusterTest extends SharedClusterTestBase {

  private String send(int peer, String method, String path, String body) {
    return cluster.peer(peer).send(method, "/collections/c" + path, body).requireArrival().text();
  }

  private String upsert(int from, int to, String parameters) {
    var points = Json.points(from, to, "{'id':%1$d,'vector':[%1$d,1,2,3]}"::formatted);
    return send(0, "PUT", "/points?" + parameters, points);
  }

  private void assertEveryPeerSees(int points) {
    for (int peer = 0; peer < 3; peer++) {
      assertThat(send(peer, "POST", "/points/count", "{}")).contains("\"count\":" + points + "}");
      assertThat(send(peer, "GET", "", "")).contains("\"points_count\":" + points + ",");
    }
  }

  @Test
  void aWriteWaitsForItsPointsWithoutBlockingOthers() {
    // 64 vectors of 16 bytes reach the indexing threshold of 1 KB.
    var config =
        "{'vectors':{'size':4,'distance':'Dot'},'shard_number':1,'replication_factor':3,"
            + "'hnsw_config':{'m':4,'ef_construct':8},"
            + "'optimizers_config':{'prevent_unoptimized':true,'indexing_threshold':1,"
            + "'max_optimization_threads':0}}";
    assertThat(send(0, "PUT", "", config)).contains("true");
    assertThat(upsert(0, 10, "wait=true")).contains("completed");

    assertThat(upsert(10, 100, "wait=true&timeout=1")).contains("wait_timeout");
    // The timeout may also have expired before the write was applied.
    cluster.awaitAll("applied write", peer -> peer.count("/collections/c") != 10);
    assertEveryPeerSees(64);

    var waiting = CompletableFuture.supplyAsync(() -> upsert(100, 400, "wait=true"));
    var edit = "{'points':[{'id':1,'vector':[7,7,7,7]},{'id':999,'vector':[7,7,7,7]}]}";
    var partly = Waits.start(() -> send(0, "PUT", "/points/vectors?wait=true", edit));
    assertThat(send(0, "POST", "/points/delete?wait=true", "{'points':[0]}")).contains("completed");
    assertThat(upsert(99, 100, "wait=true&timeout=1")).contains("wait_timeout");
    assertThat(waiting).isNotDone();
    assertThat(partly).as("an edit that also names an unknown point").isNotDone();
    send(1, "PATCH", "", "{'optimizers_config':{'max_optimization_threads':1}}");
    assertThat(waiting.join()).contains("completed");
    assertThat(partly.join()).contains("No point with id 999");
    assertThat(send(2, "GET", "/points/1", "")).contains("[7.0,7.0,7.0,7.0]");
    assertEveryPeerSees(399);

    assertThat(upsert(400, 600, "wait=true")).contains("completed");
    assertEveryPeerSees(599);
  }
}
