package io.sampo.cluster.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.cluster.control.job.ClockedScheduler;
import io.sampo.cluster.inference.ProviderMock.Failure;
import io.sampo.cluster.inference.ProviderSettings.Role;
import io.sampo.cluster.raft.TestInstruments;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.InferenceInput.Use;
import io.sampo.storage.model.VectorValue;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Embeds and reranks with the settings that the guide gives for each provider. */
@Timeout(120)
class ProvidersTest {
  private static final long CACHE_BYTES = 16 << 20;

  @AutoClose private final ProviderMock mock;
  @AutoClose private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final InferenceContext context = InferenceContext.anonymous();
  private final AtomicLong skippedNanos = new AtomicLong();

  ProvidersTest() throws IOException {
    mock = new ProviderMock();
  }

  private ModelRegistry configure(String path, ProviderFormat format, Role query, Role document) {
    var provider =
        new ProviderSettings(
            "p",
            URI.create(mock.url(path)),
            Optional.empty(),
            List.of(),
            List.of("ranker"),
            new ProviderSettings.Limits(Duration.ofMinutes(1), 32, 4),
            format,
            query,
            document);
    return new ModelRegistry(
        new InferenceSettings(Optional.empty(), List.of(provider), 0, HttpConnector.DEFAULT),
        new InferenceService.Dependencies(
            threads,
            name -> new InferenceMetrics(new TestInstruments(), name),
            Long.MAX_VALUE,
            Duration.ofMinutes(1),
            new ClockedScheduler(() -> System.nanoTime() + skippedNanos.get()),
            InstantSource.system()));
  }

  private Embedder embedder(String path, ProviderFormat format, long cacheBytes) {
    return new Embedder(configure(path, format, Role.NONE, Role.NONE), cacheBytes, () -> 0);
  }

  /** Returns the lengths of the texts as the provider has received them. */
  private List<Integer> embed(
      Embedder embedder, Use use, List<String> texts, @Nullable Duration timeout) {
    var inputs = texts.stream().map(text -> InferenceInput.text(text, "p/m", Map.of())).toList();
    var vectors = embedder.embed(inputs, use, context, timeout).toCompletableFuture().join();
    return inputs.stream()
        .map(input -> (int) ((VectorValue.Dense) vectors.apply(input)).values()[0])
        .toList();
  }

  private static List<String> texts(int count, String filler) {
    return IntStream.range(0, count).mapToObj(i -> filler + "x".repeat(i + 1)).toList();
  }

  private static List<Integer> lengths(List<String> texts) {
    return texts.stream().map(String::length).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "openai/v1, OPENAI",
    "azure/openai/v1/, OPENAI",
    "ollama/v1, OPENAI",
    "vllm/v1, OPENAI",
    "tei/v1, OPENAI",
    "tei, TEI",
    "tei/v1, TEI",
    "cohere/v2, COHERE",
    "voyage/v1, VOYAGE",
    "jinaai/v1, OPENAI",
    "mistral/v1, OPENAI",
    "gemini/v1beta/openai/, OPENAI"
  })
  void embedsShortAndLongTextsOnce(String path, ProviderFormat format) {
    var texts = new ArrayList<>(texts(130, ""));
    texts.addAll(texts(64, "文".repeat(5000)));

    var vectors = embed(embedder(path, format, 0), Use.POINT, texts, null);

    assertThat(vectors).isEqualTo(lengths(texts));
    assertThat(context.tokens()).containsExactly(Map.entry("p/m", (long) texts.size()));
  }

  @ParameterizedTest
  @CsvSource({
    "vllm/v1, OPENAI",
    "jinaai/v1, OPENAI",
    "tei, TEI",
    "tei/v1/, TEI",
    "cohere/v2, COHERE",
    "voyage/v1, VOYAGE"
  })
  void reranksWithoutPrefixesAndRoles(String path, ProviderFormat format) {
    var role = new Role("prefix: ", Map.of("task", "t"));
    var provider = configure(path, format, role, role).reranker("p/ranker").orElseThrow();
    var query = InferenceInput.text("q", "p/ranker", Map.of("field", "text"));

    var scores =
        RerankScorer.bind(provider, query, context)
            .scorer()
            .score(texts(70, ""), Duration.ofMinutes(1));

    assertThat(scores.toCompletableFuture().join()).hasSize(70).startsWith(1, 2).endsWith(69, 70);
    assertThat(mock.accepted)
        .allMatch(call -> call.path("query").asText().equals("q"))
        .noneMatch(call -> call.has("task") || call.has("input_type"));
  }

  @ParameterizedTest
  @CsvSource({
    "cohere/v2, COHERE, search_document, search_query",
    "voyage/v1, VOYAGE, document, query"
  })
  void aFormatNamesTheRoleOfItsTexts(
      String path, ProviderFormat format, String document, String query) {
    var embedder = embedder(path, format, CACHE_BYTES);

    embed(embedder, Use.POINT, List.of("a"), null);
    embed(embedder, Use.QUERY, List.of("a"), null);

    assertThat(mock.accepted)
        .map(call -> call.path("input_type").asText())
        .containsExactly(document, query);
  }

  @Test
  void addsThePrefixAndOptionsOfEachRoleUnlessTheClientHas() {
    var query = new Role("query: ", Map.of("task", "retrieval.query"));
    var document = new Role("passage: ", Map.of("task", "retrieval.passage"));
    var embedder =
        new Embedder(
            configure("jinaai/v1", ProviderFormat.OPENAI, query, document), CACHE_BYTES, () -> 0);
    var own = InferenceInput.text("query: b", "p/m", Map.of("task", "own"));

    embed(embedder, Use.POINT, List.of("a"), null);
    embed(embedder, Use.QUERY, List.of("a"), null);
    embedder.embed(List.of(own), Use.QUERY, context, null).toCompletableFuture().join();

    assertThat(mock.billed).containsExactly("passage: a", "query: a", "query: b");
    assertThat(mock.accepted)
        .map(call -> call.path("task").asText())
        .containsExactly("retrieval.passage", "retrieval.query", "own");
  }

  @Test
  void namesTheRejectedTextAndBillsNoOtherTwice() {
    var embedder = embedder("openai/v1", ProviderFormat.OPENAI, CACHE_BYTES);
    var valid = texts(100, "");
    var texts = new ArrayList<>(valid);
    texts.add(50, "");

    assertThatThrownBy(() -> embed(embedder, Use.POINT, texts, null))
        .hasMessageContaining("status 400: invalid call (for the text \"\" of 0 characters)");

    assertThat(embed(embedder, Use.POINT, valid, null)).isEqualTo(lengths(valid));
    assertThat(mock.billed).containsExactlyInAnyOrderElementsOf(valid);
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 424, 503})
  void repeatsOfAFailedUpdateEmbedOnlyWhatIsMissing(int status) {
    var embedder = embedder("openai/v1", ProviderFormat.OPENAI, CACHE_BYTES);
    var texts = texts(256, "");
    var allowance = new AtomicInteger();
    mock.faults = _ -> allowance.getAndDecrement() > 0 ? null : new Failure(status, "30");

    for (int i = 0; i < 2; i++) {
      allowance.set(3);
      assertThatThrownBy(() -> embed(embedder, Use.POINT, texts, null))
          .hasMessageContaining("status " + status);
    }
    allowance.set(2);

    assertThat(embed(embedder, Use.POINT, texts, null)).isEqualTo(lengths(texts));
    assertThat(mock.billed).containsExactlyInAnyOrderElementsOf(texts);
  }

  @Test
  void retainsNoVectorOfAnUpdateThatHasAllOfThem() {
    var embedder = embedder("openai/v1", ProviderFormat.OPENAI, CACHE_BYTES);

    embed(embedder, Use.POINT, List.of("a"), null);
    embed(embedder, Use.POINT, List.of("a"), null);

    assertThat(mock.billed).containsExactly("a", "a");
  }

  @ParameterizedTest
  @CsvSource({"0,", "1000000, PT1M"})
  void anUpdateWaitsLongerIfItHasATimeoutOrNoRoomInTheCache(
      long cacheBytes, @Nullable Duration timeout) {
    var embedder = embedder("mistral/v1", ProviderFormat.OPENAI, cacheBytes);
    // The call is halved, and so its parts run one after the other.
    var texts = texts(2, "x".repeat(30_000));
    var isLimited = new AtomicBoolean(true);
    mock.faults =
        call -> {
          skippedNanos.set(CallRun.PATIENCE.toNanos());
          return call.contains(texts.getLast()) && isLimited.getAndSet(false)
              ? new Failure(429, "1")
              : null;
        };

    assertThat(embed(embedder, Use.POINT, texts, timeout)).isEqualTo(lengths(texts));
    assertThat(mock.billed).isEqualTo(texts);
  }
}
