package io.sampo.cluster.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A server on loopback that applies the documented rules of the provider that the first segment of
 * the path names. It handles one call at a time. A text's vector and score are its length.
 */
final class ProviderMock implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int ANY = Integer.MAX_VALUE;

  /**
   * What a provider accepts.
   *
   * @param status the response to a call that breaks a rule
   * @param rejected the fields that it does not know
   */
  private record Rules(
      String embed, String rerank, int inputs, int tokens, int status, Set<String> rejected) {}

  private static final Map<String, Rules> RULES =
      Map.of(
          "openai", new Rules("/v1/embeddings", "", 2048, 300_000, 400, Set.of("input_type")),
          "azure", new Rules("/openai/v1/embeddings", "", 2048, 300_000, 400, Set.of("input_type")),
          "ollama", new Rules("/v1/embeddings", "", ANY, ANY, 400, Set.of()),
          "vllm", new Rules("/v1/embeddings", "/v1/rerank", ANY, ANY, 400, Set.of()),
          "tei", new Rules("/v1/embeddings", "/rerank", 32, ANY, 413, Set.of("documents")),
          "cohere", new Rules("/v2/embed", "/v2/rerank", 96, ANY, 400, Set.of("input")),
          "voyage",
              new Rules(
                  "/v1/embeddings",
                  "/v1/rerank",
                  128,
                  120_000,
                  400,
                  Set.of("encoding_format", "top_n")),
          "jinaai",
              new Rules("/v1/embeddings", "/v1/rerank", ANY, ANY, 422, Set.of("encoding_format")),
          "mistral", new Rules("/v1/embeddings", "", 512, 16_384, 400, Set.of("input_type")),
          "gemini",
              new Rules("/v1beta/openai/embeddings", "", 100, ANY, 400, Set.of("input_type")));

  /** An error response. */
  record Failure(int status, String retryAfter) {}

  /** The bodies of the calls that succeeded. */
  final List<JsonNode> accepted = new CopyOnWriteArrayList<>();

  /** The texts of the calls that succeeded. */
  final List<String> billed = new CopyOnWriteArrayList<>();

  /** Decides by its texts whether a valid call fails. */
  volatile Function<List<String>, @Nullable Failure> faults = _ -> null;

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  ProviderMock() throws IOException {
    server.createContext("/", this::serve);
    server.start();
  }

  String url(String provider) {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/" + provider;
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      var provider = exchange.getRequestURI().getPath().split("/", -1)[1];
      var path = exchange.getRequestURI().getPath().substring(provider.length() + 1);
      var call = JSON.readTree(exchange.getRequestBody());
      var rules = RULES.get(provider);
      if (rules == null || !(path.equals(rules.embed()) || path.equals(rules.rerank()))) {
        send(exchange, 404, Map.of());
        return;
      }
      boolean reranks = path.equals(rules.rerank());
      var field =
          provider.equals(reranks ? "tei" : "cohere") ? "texts" : reranks ? "documents" : "input";
      var texts = call.path(field).valueStream().map(JsonNode::asText).toList();
      if (texts.isEmpty()
          || texts.contains("")
          || texts.size() > rules.inputs()
          || texts.stream().mapToInt(text -> text.getBytes(UTF_8).length / 3).sum() > rules.tokens()
          || rules.rejected().stream().anyMatch(call::has)
          || (path.equals("/v2/embed") && !call.has("input_type"))) {
        send(exchange, rules.status(), Map.of("message", "invalid call"));
        return;
      }
      var failure = faults.apply(texts);
      if (failure != null) {
        exchange.getResponseHeaders().add("Retry-After", failure.retryAfter());
        send(exchange, failure.status(), Map.of());
        return;
      }
      accepted.add(call);
      billed.addAll(texts);
      send(exchange, 200, reranks ? scores(provider, texts) : vectors(provider, texts));
    }
  }

  private static Object vectors(String provider, List<String> texts) {
    var vectors = texts.stream().map(text -> List.of(text.length())).toList();
    if (provider.equals("cohere")) {
      return Map.of(
          "embeddings", Map.of("float", vectors),
          "meta", Map.of("billed_units", Map.of("input_tokens", texts.size())));
    }
    var data = new ArrayList<Map<String, Object>>();
    for (int i = 0; i < vectors.size(); i++) {
      data.add(new HashMap<>(Map.of("index", i, "embedding", vectors.get(i))));
    }
    if (provider.equals("gemini")) {
      data.getFirst().remove("index");
    }
    return Map.of("data", data, "usage", Map.of("total_tokens", texts.size()));
  }

  private static Object scores(String provider, List<String> texts) {
    var score = provider.equals("tei") ? "score" : "relevance_score";
    var results =
        IntStream.range(0, texts.size())
            .mapToObj(i -> Map.of("index", i, score, texts.get(i).length()))
            .toList()
            .reversed();
    return provider.equals("tei")
        ? results
        : Map.of(provider.equals("voyage") ? "data" : "results", results);
  }

  private static void send(HttpExchange exchange, int status, Object body) throws IOException {
    var bytes = JSON.writeValueAsBytes(body);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
