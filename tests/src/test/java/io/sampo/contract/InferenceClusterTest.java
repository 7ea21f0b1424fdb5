package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.peers.Clusters;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that only the peer that receives a request calls a model server. */
@Tag("long")
@Timeout(600)
class InferenceClusterTest {
  private static final int COUNT = 12;

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void embedsOnceAndReranksHitsOfOtherPeers() throws IOException {
    try (var models = new MockModelServer()) {
      var cluster = clusters.direct(2);
      var receiver = cluster.peer(0);
      receiver.set("inference.providers.mock.url", models.url());
      receiver.set("inference.providers.mock.rerank_models", "ranker");
      cluster.start();
      send(receiver, "PUT", "", "{'vectors': {'size': 3, 'distance': 'Dot'}, 'shard_number': 2}");
      var points =
          IntStream.range(0, COUNT)
              .mapToObj(id ->
                  "{'id': %d, 'vector': {'text': '%s', 'model': 'mock/m'}, 'payload': {'a.b c': '%s'}}"
                      .formatted(id, "a".repeat(id + 1), "!".repeat(COUNT - id)))
              .collect(Collectors.joining(",", "{'points': [", "]}"));

      send(receiver, "PUT", "/points?wait=true", points);
      var reranked =
          send(
              receiver,
              "POST",
              "/points/query",
              """
              {'prefetch': {'query': {'text': 'a', 'model': 'mock/m'}, 'limit': 8},
               'query': {'text': 'q', 'model': 'mock/ranker', 'options': {'field': '\\'a.b c\\''}}}\
              """);

      assertThat(reranked.findValues("id"))
          .map(JsonNode::asInt)
          .containsExactly(4, 5, 6, 7, 8, 9, 10, 11);
      assertThat(models.drainCalls())
          .map(MockModelServer.Call::path)
          .containsExactly("/embeddings", "/embeddings", "/rerank");
      assertThat(send(receiver, "GET", "/cluster", "").path("remote_shards")).hasSize(1);
      var groups =
          send(
              receiver,
              "POST",
              "/points/query/groups",
              "{'query': [1, 0, 0], 'group_by': '\\'a.b c\\'', 'limit': 99}");
      assertThat(groups.path("groups")).hasSize(COUNT);
    }
  }

  /** Sends JSON that is written with single quotes, and returns the result. */
  private static JsonNode send(Peer peer, String method, String path, String json) {
    var body = Optional.of(json.replace('\'', '"')).filter(text -> !text.isEmpty());
    var outcome = peer.send(method, "/collections/c" + path, body, Duration.ofMinutes(2));
    assertThat(outcome).matches(RequestOutcome::isOk);
    return ((RequestOutcome.Responded) outcome).result();
  }
}
