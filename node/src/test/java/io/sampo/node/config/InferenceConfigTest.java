package io.sampo.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.inference.ProviderFormat;
import io.sampo.cluster.inference.ProviderSettings;
import io.sampo.cluster.inference.ProviderSettings.Role;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InferenceConfigTest {
  @TempDir private Path folder;

  private ConfigLoadResult load(String yaml, Map<String, String> environment) throws IOException {
    Files.writeString(folder.resolve("test.yaml"), yaml);
    return ConfigLoader.load(folder, environment, Optional.of("test.yaml"));
  }

  @Test
  void hasNoServerByDefault() throws IOException {
    var settings = ((ConfigLoadResult.Valid) load("", Map.of())).settings().inference();

    assertThat(settings.service()).isEmpty();
    assertThat(settings.providers()).isEmpty();
  }

  @Test
  void mergesProvidersFromFilesAndVariables() throws IOException {
    var yaml =
        """
        inference:
          address: http://127.0.0.1:1/infer
          token: hidden-token
          timeout: 7
          providers:
            Local:
              url: http://127.0.0.1:2/v1
              embedding_models: [Small, "org/large:v2"]
              batch_size: 3
              api_kee: x
        """;
    var variables =
        Map.of(
            "QDRANT__INFERENCE__PROVIDERS__LOCAL__API_KEY", "hidden-key\n",
            "SAMPO__INFERENCE__PROVIDERS__MY_GPU__URL", "http://127.0.0.1:3",
            "SAMPO__INFERENCE__PROVIDERS__MY_GPU__RERANK_MODELS", "a, b");

    var loaded = (ConfigLoadResult.Valid) load(yaml, variables);

    var settings = loaded.settings().inference();
    var timeout = Duration.ofSeconds(7);
    assertThat(settings.service().orElseThrow().key()).contains("hidden-token");
    assertThat(settings.providers())
        .containsExactly(
            new ProviderSettings(
                "local",
                URI.create("http://127.0.0.1:2/v1"),
                Optional.of("hidden-key"),
                List.of("Small", "org/large:v2"),
                List.of(),
                new ProviderSettings.Limits(timeout, 3, 4),
                ProviderFormat.OPENAI,
                Role.NONE,
                Role.NONE),
            new ProviderSettings(
                "my_gpu",
                URI.create("http://127.0.0.1:3"),
                Optional.empty(),
                List.of(),
                List.of("a", "b"),
                new ProviderSettings.Limits(timeout, 32, 4),
                ProviderFormat.OPENAI,
                Role.NONE,
                Role.NONE));
    assertThat(settings.toString()).doesNotContain("hidden");
    assertThat(loaded.warnings())
        .singleElement()
        .asString()
        .contains("did you mean inference.providers.local.api_key?");
  }

  @Test
  void readsOptionsFromSectionsVariablesAndJson() throws IOException {
    var yaml =
        "inference: {providers: {p: {url: 'http://h', query_options: {task: a.b, size: 8}}}}";
    var variables =
        Map.of(
            "SAMPO__INFERENCE__PROVIDERS__P__QUERY_PREFIX", "query: ",
            "SAMPO__INFERENCE__PROVIDERS__P__QUERY_OPTIONS__TRUNCATE", "true",
            "SAMPO__INFERENCE__PROVIDERS__P__DOCUMENT_OPTIONS", "{\"taskType\": {\"a\": [1]}}");

    var loaded = (ConfigLoadResult.Valid) load(yaml, variables);

    var provider = loaded.settings().inference().providers().getFirst();
    assertThat(loaded.warnings()).isEmpty();
    assertThat(provider.query().prefix()).isEqualTo("query: ");
    assertThat(new TreeMap<>(provider.query().options()))
        .hasToString("{size=8, task=\"a.b\", truncate=true}");
    assertThat(provider.document().options()).hasToString("{taskType={\"a\":[1]}}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          address: ftp://hidden                                        | inference.address must be an http or https URL
          providers: {p: {api_key: hidden}}                            | inference.providers.p.url must be an http or https URL
          providers: {p: {url: http://h, api_key: hidden key}}         | api_key must consist of visible ASCII characters
          providers: {a/b: {url: http://h}}                            | must have a name of letters
          providers: {p: {url: http://h, concurrency: 0}}              | must be an integer from 1 to 256
          providers: {p: {url: http://h, rerank_models: [{a: b}]}}     | must be a list of strings
          providers: {p: http://hidden}                                | inference.providers.p must be a section of keys
          providers: {p: {url: http://h, format: other}}               | must be one of openai, cohere, tei, voyage
          providers: {p: {url: http://h, query_options: task}}         | must be a section of plain values, or a JSON object
          providers: {p: {url: http://h, query_options: {a: [b]}}}     | query_options.a is a list, but must be a plain value
          providers: {p: {url: http://h, document_options: {model: m}}} | document_options must not set `model`
          providers: [p]                                               | inference.providers must be a section of keys
          providers: {p: {url: http://h, embedding_models: m, rerank_models: m}} | lists a model in both
          """)
  void namesAFaultWithoutShowingASecret(String section, String fault) throws IOException {
    var loaded = (ConfigLoadResult.Invalid) load("inference:\n  " + section, Map.of());

    assertThat(loaded.faults()).singleElement().asString().contains(fault).doesNotContain("hidden");
  }
}
