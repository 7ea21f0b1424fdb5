package io.sampo.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecurityKeysTest {
  @TempDir Path folder = Path.of(".");

  private ConfigLoadResult load(String yaml, Map<String, String> environment) throws IOException {
    Files.writeString(folder.resolve("own.yaml"), yaml);
    return ConfigLoader.load(folder, environment, Optional.of("own.yaml"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "service: {apikey: hidden}",
        "service: {api-key: hidden}",
        "service: {api_kye: hidden}",
        "service: {api_keys: [hidden]}",
        "api_key: hidden",
        "servce: {api_key: hidden}",
        "service: {enable_tsl: true}",
        "cluster: {enable_tls: true}",
        "service: {verify_client_certificate: true}",
        "audti: {enabled: true}",
        "storage: {erase_deleted_within: 60}",
        "storage: {snapshots_config: {s3_config: {sse: hidden}}}",
        "storage: {snapshots_config: {s3_config: {sse_kms_key_id: hidden}}}"
      })
  void anUnknownSecurityKeyStopsTheStart(String yaml) throws IOException {
    assertThat(load(yaml, Map.of()))
        .isInstanceOf(ConfigLoadResult.Invalid.class)
        .asString()
        .contains("own.yaml:1: unknown key", "looks like a security setting")
        .doesNotContain("hidden");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "QDRANT__SERVICE__APIKEY",
        "QDRANT__SERVICE_API_KEY",
        "QDRANT__API_KEY",
        "QDRANT_SERVICE__API_KEY",
        "QDRANT_SERVICE_API_KEY",
        "SAMPO_STORAGE_ERASE_DELETED_WITHIN_SEC",
        "SAMPO_SERVICE_ENABLE_TLS"
      })
  void aMisnamedSecurityVariableStopsTheStart(String name) throws IOException {
    assertThat(load("{}", Map.of(name, "hidden")))
        .isInstanceOf(ConfigLoadResult.Invalid.class)
        .asString()
        .contains("environment " + name)
        .doesNotContain("hidden");
  }

  @Test
  void namesThatLeaveNoProtectionUnsetAreTolerated() throws IOException {
    var ofClientsAndKubernetes =
        Map.of("QDRANT_API_KEY", "a", "SAMPO_API_KEY", "a", "QDRANT_SERVICE_PORT_HTTPS", "1");
    assertThat(load("service: {apikey: null}", ofClientsAndKubernetes))
        .isInstanceOf(ConfigLoadResult.Valid.class);
    assertThat(load("service: {api_key: a}", Map.of("QDRANT_SERVICE_API_KEY", "a")))
        .isInstanceOf(ConfigLoadResult.Valid.class);
  }
}
