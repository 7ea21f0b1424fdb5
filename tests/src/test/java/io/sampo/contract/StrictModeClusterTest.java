package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Response;
import io.sampo.peers.SharedClusterTestBase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that every peer enforces a collection's strict mode limits, wherever its shards are placed.
 */
@Tag("extended")
class StrictModeClusterTest extends SharedClusterTestBase {

  private Response upsert(int peer, int id) {
    var points = "{'points':[{'id':%d,'vector':[1,2]}]}".formatted(id);
    return cluster.peer(peer).put("/collections/c/points?wait=true", points);
  }

  @Test
  void limitsHoldAtEveryPeer() {
    var settings = "'strict_mode_config':{'enabled':true,'max_points_count':6,'max_query_limit':3}";
    assertThat(cluster.peer(0).create("c", "'shard_number':2", settings).text()).contains("true");
    for (int id = 0; id < 6; id++) {
      assertThat(upsert(0, id).status()).as(Integer.toString(id)).isEqualTo(200);
    }
    for (int peer = 0; peer < 3; peer++) {
      assertThat(upsert(peer, 7).text()).contains("Max points count limit of 6 reached!");
      assertThat(cluster.peer(peer).post("/collections/c/points/query", "{'query':[1,0]}").text())
          .contains("Limit exceeded 10 > 3");
    }
    assertRatesCountStoredData();
  }

  private Response rated(String method, String path, String body) {
    return cluster.peer(1).send(method, "/collections/rated" + path, body);
  }

  private void assertRatesCountStoredData() {
    rated(
        "PUT",
        "",
        "{'vectors':{'size':1,'distance':'Dot','multivector_config':{'comparator':'max_sim'}}}");
    rated("PUT", "/index?wait=true", "{'field_name':'k','field_schema':'keyword'}");
    var point = "{'id':%d,'vector':[[1],[2],[3],[4],[5]],'payload':{'k':'a'}}";
    var three = "{'points':[%s,%s,%s]}".formatted(point, point, point).formatted(1, 2, 3);
    assertThat(rated("PUT", "/points?wait=true", three).status()).isEqualTo(200);
    var limits = "{'strict_mode_config':{'enabled':true,'read_rate_limit':3,'write_rate_limit':2}}";
    rated("PATCH", "", limits);

    var clear = "{'filter':{'must':[{'key':'k','match':{'value':'%s'}}]}}";
    assertThat(rated("POST", "/points/payload/clear", clear.formatted("a")).text())
        .contains("larger than rate limiter capacity");
    rated("POST", "/points/payload/clear", clear.formatted("b")).require(200);
    assertThat(rated("POST", "/points/query", "{'query':1}").text())
        .contains("larger than rate limiter capacity");
  }
}
