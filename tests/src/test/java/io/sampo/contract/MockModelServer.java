package io.sampo.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import io.sampo.harness.Json;
import io.sampo.harness.Website;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * A model server on loopback with OpenAI's API below any path, and Qdrant's inference protocol at
 * {@code /infer}. The model's name selects a fault.
 *
 * <p>A text's vector counts its letters a, b and c. Its relevance is its number of exclamation
 * marks. Each input costs one token.
 */
public final class MockModelServer implements AutoCloseable {

  private final Website server = new Website(this::serve);
  private final ConcurrentLinkedQueue<Call> calls = new ConcurrentLinkedQueue<>();
  private final AtomicInteger noise = new AtomicInteger();

  /** Gets a permit when a call to the model {@code held} arrives. */
  final Semaphore arrived = new Semaphore(0);

  /** A call to the model {@code held} waits for a permit. */
  final Semaphore gate = new Semaphore(0);

  public record Call(String path, Headers headers, JsonNode body) {}

  public String url() {
    return "http://127.0.0.1:" + server.port();
  }

  /** Returns the calls since the last time. */
  public List<Call> drainCalls() {
    return Stream.generate(calls::poll).takeWhile(Objects::nonNull).toList();
  }

  private void serve(HttpExchange exchange) throws IOException {
    try {
      var call =
          new Call(
              exchange.getRequestURI().getPath(),
              exchange.getRequestHeaders(),
              Json.MAPPER.readTree(exchange.getRequestBody()));
      calls.add(call);
      var model = call.body().findPath("model").asText();
      if (model.startsWith("status-")) {
        exchange.getResponseHeaders().add("Retry-After", "7");
        exchange.getResponseHeaders().add("Location", url() + "/moved/embeddings");
        var echo =
            "no luck\nwith "
                + call.headers().getFirst("Authorization")
                + call.body().path("token").asText();
        send(
            exchange,
            Integer.parseInt(model.substring("status-".length())),
            Map.of("error", Map.of("message", echo)));
        return;
      }
      switch (model) {
        case "dropped" -> {}
        case "html" -> send(exchange, 200, "<html>".getBytes(UTF_8));
        case "held" -> {
          arrived.release();
          gate.acquire();
          send(exchange, 200, respond(call, model));
        }
        case "stalled" -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write('{');
          exchange.getResponseBody().flush();
          new CountDownLatch(1).await();
        }
        default -> send(exchange, 200, respond(call, model));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private Object respond(Call call, String model) {
    if (call.path().equals("/infer")) {
      var inputs = call.body().path("inputs");
      var embeddings =
          inputs
              .valueStream()
              .skip(model.equals("short") ? 1 : 0)
              .map(input -> embed(input.path("data").toString(), input.path("model").asText()))
              .toList();
      return Map.of(
          "embeddings",
          embeddings,
          "usage",
          Map.of("models", Map.of(model, Map.of("tokens", inputs.size()))));
    }
    boolean reranks = call.path().endsWith("/rerank");
    var texts = call.body().path(reranks ? "documents" : "input");
    var results = new ArrayList<Map<String, Object>>();
    for (int i = 0; i < texts.size(); i++) {
      var text = texts.path(i).asText();
      int index = model.equals("misnumbered") ? 0 : i;
      results.add(
          reranks
              ? Map.of("index", index, "relevance_score", count(text, '!'))
              : Map.of("index", index, "embedding", embed(text, model)));
    }
    if (model.endsWith("short")) {
      results.removeLast();
    }
    return Map.of(
        reranks ? "results" : "data",
        reranks || model.equals("reversed") ? results.reversed() : results,
        "usage",
        Map.of("total_tokens", texts.size()));
  }

  private Object embed(String text, String model) {
    var counts = List.of(count(text, 'a'), count(text, 'b'), count(text, 'c'));
    return switch (model) {
      case "narrow" -> counts.subList(0, 2);
      case "wide" -> Stream.concat(counts.stream(), Stream.of(9L)).toList();
      case "noisy" -> List.of(noise.incrementAndGet(), 0, 0);
      case "sparse" -> Map.of("indices", List.of(7, 8, 9), "values", counts);
      default -> counts;
    };
  }

  private static long count(String text, char letter) {
    return text.chars().filter(each -> each == letter).count();
  }

  private static void send(HttpExchange exchange, int status, Object body) throws IOException {
    Website.respond(
        exchange, status, body instanceof byte[] raw ? raw : Json.MAPPER.writeValueAsBytes(body));
  }

  @Override
  public void close() {
    server.close();
  }
}
