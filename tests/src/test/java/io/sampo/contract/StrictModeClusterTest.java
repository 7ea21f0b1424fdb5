package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.Clusters;
import io.sampo.peers.LocalCluster;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that every peer enforces a collection's strict mode limits, wherever its shards are placed.
 */
@Timeout(180)
@Tag("extended")
class StrictModeClusterTest {
  @RegisterExtension final Clusters clusters = new Clusters();
  private LocalCluster cluster;

  @BeforeEach
  void takeCluster() {
    cluster = clusters.shared();
  }

  private RawHttpClient.Response ask(int peer, String method, String path, String body)
      throws IOException {
    try (var http = new RawHttpClient(cluster.peer(peer).process().url())) {
      return http.send(
          method, path, Map.of(), body.isEmpty() ? Optional.empty() : Optional.of(body));
    }
  }

  private RawHttpClient.Response upsert(int peer, int id) throws IOException {
    return ask(
        peer,
        "PUT",
        "/collections/c/points?wait=true",
        "{\"points\":[{\"id\":%d,\"vector\":[1,2]}]}".formatted(id));
  }

  @Test
  void limitsHoldAtEveryPeer() throws IOException {

    var created =
        ask(
            0,
            "PUT",
            "/collections/c",
            "{\"vectors\":{\"size\":2,\"distance\":\"Dot\"},\"shard_number\":2,"
                + "\"strict_mode_config\":{\"enabled\":true,\"max_points_count\":6,"
                + "\"max_query_limit\":3}}");
    assertThat(created.text()).contains("true");
    for (int id = 0; id < 6; id++) {
      assertThat(upsert(0, id).status()).as(Integer.toString(id)).isEqualTo(200);
    }
    for (int peer = 0; peer < 3; peer++) {
      assertThat(upsert(peer, 7).text()).contains("Max points count limit of 6 reached!");
      assertThat(ask(peer, "POST", "/collections/c/points/query", "{\"query\":[1,0]}").text())
          .contains("Limit exceeded 10 > 3");
    }
    assertRatesCountStoredData();
  }

  private RawHttpClient.Response rated(String method, String path, String body) throws IOException {
    return ask(1, method, "/collections/rated" + path, body.replace('\'', '"'));
  }

  private void assertRatesCountStoredData() throws IOException {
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
    assertThat(rated("POST", "/points/payload/clear", clear.formatted("b")).status())
        .isEqualTo(200);
    assertThat(rated("POST", "/points/query", "{'query':1}").text())
        .contains("larger than rate limiter capacity");
  }
}
