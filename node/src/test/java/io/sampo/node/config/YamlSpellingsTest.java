package io.sampo.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.settings.ServiceKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a configuration file means what YAML says, however a value is spelled. */
class YamlSpellingsTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"~", "Null", "NULL", "", "!!null x"})
  void everySpellingOfNullUnsetsEveryKey(String spelling) throws IOException {
    var yaml = new StringBuilder();
    for (var key : ConfigKeyRegistry.all()) {
      if (!key.secret() || spelling.equals("~")) {
        yaml.append(key.path()).append(": VALUE\n");
      }
    }

    assertThat(valid(yaml.toString().replace("VALUE", spelling)).settings())
        .isEqualTo(valid(yaml.toString().replace("VALUE", "null")).settings());
  }

  @Test
  void aTildeBesideAKeyIsNoKeyAndNoAlarm() throws IOException {
    var loaded = valid("service: {api_key: secret, alt_api_key: ~, read_only_api_key: ~}");

    assertThat(loaded.settings().config())
        .isEqualTo(valid("service: {api_key: secret}").settings().config());
    assertThat(loaded.errors()).isEmpty();
    assertThat(loaded.warnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"api_key", "alt_api_key", "read_only_api_key"})
  void aNodeWhoseOnlyKeyWasATildeSaysThatItIsOpen(String key) throws IOException {
    var loaded = valid("service: {" + key + ": ~}");

    assertThat(loaded.settings().clientKeys().areRequired()).isFalse();
    assertThat(loaded.errors()).singleElement().asString().contains("IS OPEN", "service." + key);
    assertThat(valid("service: {" + key + ": null}").errors()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"'~'", "\"NULL\"", "!!str null", "false", "${API_KEY}"})
  void aPlaceholderThatIsTextStaysAKeyWithAWarning(String value) throws IOException {
    var loaded = valid("service:\n  api_key: " + value);

    assertThat(loaded.settings().clientKeys().areRequired()).isTrue();
    assertThat(loaded.warnings()).singleElement().asString().contains("anyone can guess");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Null", "NULL"})
  void aSecretThatQdrantWouldReadAsTextIsRefused(String spelling) throws IOException {
    assertThat(faults("service:\n  api_key: " + spelling))
        .singleElement()
        .asString()
        .startsWith("c.yaml:2: service.api_key is " + spelling);
  }

  @Test
  void dataInAFolderNamedTildeStayInUse() throws IOException {
    var yaml = "storage: {storage_path: ~}";
    assertThat(valid(yaml).settings().storagePath()).isEqualTo(valid("").settings().storagePath());

    var former = Files.createDirectory(folder.resolve("~"));

    assertThat(valid(yaml).settings().storagePath()).isEqualTo(former);
    assertThat(valid(yaml).warnings()).singleElement().asString().contains(former.toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"+7000", "7_000", "0x1B58", "0o15530", "7e+03", "7000.0", "'7000'"})
  void aNumberHasAnyOfYamlsForms(String number) throws IOException {
    var settings = valid("service: {http_port: N, slow_query_secs: N}".replace("N", number));

    assertThat(settings.settings().get(ServiceKeys.HTTP_PORT)).isEqualTo(7000);
    assertThat(settings.settings().get(ServiceKeys.SLOW_QUERY_TIME))
        .isEqualTo(Duration.ofSeconds(7000));
  }

  @ParameterizedTest
  @ValueSource(strings = {"7000.5", "1e999999999", "1e-999999999", ".inf", ".nan", "0x", "1:30"})
  void whatIsNoIntegerIsRefused(String number) throws IOException {
    assertThat(faults("service:\n  http_port: " + number))
        .singleElement()
        .asString()
        .contains("must be an integer");
  }

  @Test
  void aMergeKeySuppliesWhatASectionLacks() throws IOException {
    var yaml = "base: &base {api_key: secret, http_port: 1}\nservice: {<<: *base, http_port: 2}";

    assertThat(valid(yaml).settings().config())
        .isEqualTo(valid("service: {api_key: secret, http_port: 2}").settings().config());
  }

  @ParameterizedTest
  @ValueSource(strings = {"service: &a {b: *a}", "service: {<<: 1}"})
  void anImpossibleSectionIsRefused(String yaml) throws IOException {
    assertThat(faults(yaml)).singleElement().asString().startsWith("c.yaml");
  }

  private ConfigLoadResult.Valid valid(String yaml) throws IOException {
    var loaded = load(yaml);
    assertThat(loaded).isInstanceOf(ConfigLoadResult.Valid.class);
    return (ConfigLoadResult.Valid) loaded;
  }

  private List<String> faults(String yaml) throws IOException {
    return load(yaml) instanceof ConfigLoadResult.Invalid(var faults) ? faults : List.of();
  }

  private ConfigLoadResult load(String yaml) throws IOException {
    Files.writeString(folder.resolve("c.yaml"), yaml);
    return ConfigLoader.load(folder, Map.of(), Optional.of("c.yaml"));
  }
}
