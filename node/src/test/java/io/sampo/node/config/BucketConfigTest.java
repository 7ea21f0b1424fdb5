package io.sampo.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.backup.store.AzureBucketSettings;
import io.sampo.cluster.backup.store.AzureCredentials;
import io.sampo.cluster.backup.store.BucketSettings;
import io.sampo.cluster.backup.store.GcsBucketSettings;
import io.sampo.cluster.backup.store.GcsCredentials;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the settings of Google's and Microsoft's clouds. No store is opened. */
class BucketConfigTest {
  private static final String SECTION = "QDRANT__STORAGE__SNAPSHOTS_CONFIG__";
  private static final String GCS = SECTION + "GCS_CONFIG__";
  private static final String AZURE = SECTION + "AZURE_CONFIG__";
  private static final String KEY = "{\"type\": \"service_account\", \"private_key\": \"hidden\"}";
  private static final AzureCredentials.Application APPLICATION =
      new AzureCredentials.Application("app", "t", URI.create("https://login.microsoftonline.com"));

  private final Map<String, String> environment = new HashMap<>();
  @TempDir Path folder;

  private void select(String cloud) {
    environment.put(SECTION + "SNAPSHOTS_STORAGE", cloud);
    environment.putAll(
        Map.of(GCS + "BUCKET", "b", AZURE + "ACCOUNT", "a", AZURE + "CONTAINER", "c"));
  }

  private ConfigLoadResult load() {
    return ConfigLoader.load(folder, environment, Optional.empty());
  }

  private BucketSettings settings() {
    assertThat(load()).isInstanceOf(ConfigLoadResult.Valid.class);
    var loaded = (ConfigLoadResult.Valid) load();
    assertThat(loaded.warnings()).isEmpty();
    return loaded.settings().bucket().orElseThrow();
  }

  private GcsCredentials gcs() {
    var credentials = ((GcsBucketSettings) settings()).credentials();
    assertThat(load() + " " + credentials).doesNotContain("hidden");
    return credentials;
  }

  private AzureCredentials azure() {
    var credentials = ((AzureBucketSettings) settings()).credentials();
    assertThat(load() + " " + credentials).doesNotContain("hidden");
    return credentials;
  }

  @ParameterizedTest
  @ValueSource(strings = {"gcs", "gcp"})
  void readsTheSectionOfGoogle(String cloud) throws IOException {
    Files.writeString(folder.resolve("key.json"), KEY);
    Files.writeString(
        Files.createDirectory(folder.resolve("config")).resolve("config.yaml"),
        """
        storage:
          snapshots_config:
            snapshots_storage: %s
            gcs_config:
              bucket: b
              prefix: /team/a/
              service_account_path: key.json
              service_account_key: ""
              application_credentials_path: ""
              endpoint_url: ""
        """
            .formatted(cloud));

    var source = "the file of storage.snapshots_config.gcs_config.service_account_path";
    assertThat(settings())
        .hasToString("gs://b/team/a/")
        .isEqualTo(
            new GcsBucketSettings(
                "b",
                "team/a",
                new GcsCredentials.Json(source, KEY),
                URI.create("https://storage.googleapis.com")));
  }

  @Test
  void theMostSpecificOfGooglesCredentialsAreUsed() throws IOException {
    select("gcs");
    environment.put("HOME", folder.toString());
    assertThat(gcs()).isEqualTo(new GcsCredentials.MetadataServer());

    var login = folder.resolve(".config/gcloud/application_default_credentials.json");
    Files.createDirectories(login.getParent());
    Files.writeString(login, KEY);
    assertThat(gcs()).hasToString(login.toString());

    environment.put("GOOGLE_APPLICATION_CREDENTIALS", login.toString());
    assertThat(gcs()).hasToString("the file of GOOGLE_APPLICATION_CREDENTIALS");

    environment.put("GOOGLE_SERVICE_ACCOUNT_KEY", KEY);
    assertThat(gcs()).hasToString("GOOGLE_SERVICE_ACCOUNT_KEY");

    environment.put(GCS + "APPLICATION_CREDENTIALS_PATH", login.toString());
    assertThat(gcs()).asString().endsWith("gcs_config.application_credentials_path");

    environment.put("GOOGLE_SKIP_SIGNATURE", "true");
    assertThat(gcs()).isEqualTo(new GcsCredentials.Anonymous());
  }

  @Test
  void theKeyOfAnEmulatorNamesItsEndpoint() {
    select("gcs");
    environment.put(
        GCS + "SERVICE_ACCOUNT_KEY",
        "{\"gcs_base_url\": \"http://fake_gcs:4443\", \"disable_oauth\": true}");

    assertThat(settings())
        .isEqualTo(
            new GcsBucketSettings(
                "b", "", new GcsCredentials.Anonymous(), URI.create("http://fake_gcs:4443")));
  }

  @Test
  void theVariablesOfAzureSupplyWhatTheConfigurationLeavesOut() {
    environment.putAll(
        Map.of(
            SECTION + "SNAPSHOTS_STORAGE",
            "azure",
            AZURE + "PREFIX",
            "p",
            "AZURE_STORAGE_ACCOUNT_NAME",
            "a",
            "AZURE_CONTAINER_NAME",
            "c",
            "AZURE_STORAGE_ACCOUNT_KEY",
            "hiddenAA/+A=\n"));

    assertThat(settings())
        .hasToString("az://c/p/")
        .isEqualTo(
            new AzureBucketSettings(
                "a",
                "c",
                "p",
                new AzureCredentials.AccessKey("hiddenAA/+A="),
                URI.create("https://a.blob.core.windows.net")));
  }

  @Test
  void theMostSpecificOfAzuresCredentialsAreUsed() {
    select("azure");
    assertThat(azure()).isEqualTo(new AzureCredentials.ManagedIdentity(Optional.empty()));

    environment.putAll(Map.of("AZURE_CLIENT_ID", "app", "AZURE_TENANT_ID", "t"));
    assertThat(azure()).isEqualTo(new AzureCredentials.ManagedIdentity(Optional.of("app")));

    environment.put("AZURE_CLIENT_SECRET", "hidden");
    assertThat(azure()).isEqualTo(new AzureCredentials.ClientSecret(APPLICATION, "hidden"));

    environment.put("AZURE_FEDERATED_TOKEN_FILE", "token");
    assertThat(azure())
        .isEqualTo(new AzureCredentials.WorkloadIdentity(APPLICATION, folder.resolve("token")));

    environment.put("AZURE_STORAGE_ACCESS_KEY", "hiddenAA");
    assertThat(azure()).isEqualTo(new AzureCredentials.AccessKey("hiddenAA"));

    environment.put(AZURE + "SAS_TOKEN", "sv=1&sig=hidden");
    assertThat(azure()).isEqualTo(new AzureCredentials.SasToken("sv=1&sig=hidden"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"?sv=1&sig=a%2Bb/c=&sp=r", "sv=1&sig=a+b/c=&sp=r"})
  void aSasTokenIsAcceptedAsToolsPrintIt(String token) {
    select("azure");
    environment.put(AZURE + "SAS_TOKEN", token);

    assertThat(azure()).isEqualTo(new AzureCredentials.SasToken("sv=1&sig=a%2Bb/c=&sp=r"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          gcs   | GCS_CONFIG__BUCKET               | ''                          | gcs_config.bucket is not given
          gcs   | GCS_CONFIG__SERVICE_ACCOUNT_PATH | hidden.json                 | service_account_path must be readable
          gcs   | GCS_CONFIG__SERVICE_ACCOUNT_KEY  | {"private_key": hidden}     | service_account_key must be readable
          gcs   | GCS_CONFIG__ENDPOINT_URL         | gcs:4443                    | must be an http or https URL
          azure | AZURE_CONFIG__ACCOUNT            | ''                          | azure_config.account is not given
          azure | AZURE_CONFIG__ACCOUNT            | a.example/                  | only letters and digits
          azure | AZURE_CONFIG__CONTAINER          | c/d                         | only a-z
          azure | AZURE_CONFIG__ACCESS_KEY         | hidden key                  | access_key must be a key
          azure | AZURE_CONFIG__SAS_TOKEN          | https://a/c?sv=1&sig=hidden | sas_token must be a query
          azure | AZURE_CONFIG__CLIENT_SECRET      | hidden                      | tenant_id is not given
          azure | AZURE_CONFIG__ENDPOINT_URL       | http://azurite:10000/a      | must be an https URL, unless
          azure | AZURE_CONFIG__ENDPOINT_URL       | https://a/?sig=hidden       | no user and no query
          """)
  void anUnusableValueIsNamedWithoutSecrets(String cloud, String key, String value, String fault) {
    select(cloud);
    environment.put(SECTION + key, value);

    assertThat(load())
        .isInstanceOf(ConfigLoadResult.Invalid.class)
        .asString()
        .contains(fault)
        .doesNotContain("hidden");
  }

  @ParameterizedTest
  @CsvSource({"azure, AZURE_STORAGE_ENCRYPTION_KEY", "gcs, GOOGLE_PROXY_URL"})
  void anUnsupportedProtectionIsAnError(String cloud, String variable) {
    select(cloud);
    environment.put(variable, "hidden");

    assertThat(load()).asString().contains(variable + " is not supported").doesNotContain("hidden");
  }

  @Test
  void twoKeysOfAServiceAccountAreAnError() throws IOException {
    select("gcs");
    environment.put(GCS + "SERVICE_ACCOUNT_KEY", KEY);
    environment.put(
        GCS + "SERVICE_ACCOUNT_PATH", Files.writeString(folder.resolve("key"), KEY).toString());

    assertThat(load()).asString().contains("exclude each other");
  }
}
