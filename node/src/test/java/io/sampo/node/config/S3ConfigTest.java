package io.sampo.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.backup.store.S3BucketSettings;
import io.sampo.cluster.backup.store.S3Credentials;
import io.sampo.cluster.backup.store.S3Encryption;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class S3ConfigTest {
  private static final String S3 = "QDRANT__STORAGE__SNAPSHOTS_CONFIG__S3_CONFIG__";
  private static final String CUSTOMER_KEY = "SECRETAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=";

  private final Map<String, String> environment =
      new HashMap<>(
          Map.of(
              "QDRANT__STORAGE__SNAPSHOTS_CONFIG__SNAPSHOTS_STORAGE",
              "s3",
              S3 + "BUCKET",
              "b",
              "AWS_DEFAULT_REGION",
              "eu-west-1",
              "AWS_ENDPOINT",
              "http://minio_1:9000",
              "AWS_ACCESS_KEY_ID",
              "temporary",
              "AWS_SECRET_ACCESS_KEY",
              "secret",
              "AWS_SESSION_TOKEN",
              "token\n"));

  private List<String> faults() {
    var bucket = bucket();
    bucket.check();
    return bucket.from().faults();
  }

  private S3Config bucket() {
    return new S3Config(
        MergedConfig.of(List.of(EnvVarConfigReader.read(environment, "QDRANT__"))), environment);
  }

  @Test
  void theVariablesOfAwsSupplyWhatTheConfigurationLeavesOut() {
    assertThat(faults()).isEmpty();
    assertThat(bucket().settings())
        .isEqualTo(
            new S3BucketSettings(
                "b",
                "",
                "eu-west-1",
                new S3Credentials.Keys("temporary", "secret", Optional.of("token")),
                Optional.of(URI.create("http://minio_1:9000")),
                false,
                S3Encryption.DEFAULT));

    environment.put("AWS_REGION", "eu-north-1");
    assertThat(bucket().settings().region()).isEqualTo("eu-north-1");
  }

  @Test
  void theConfigurationWinsAndItsKeyGetsNoForeignToken() {
    environment.putAll(Map.of(S3 + "REGION", "us-west-2", S3 + "ACCESS_KEY", "permanent"));

    var settings = bucket().settings();

    assertThat(settings.region()).isEqualTo("us-west-2");
    assertThat(settings.credentials())
        .isEqualTo(new S3Credentials.Keys("permanent", "secret", Optional.empty()));
  }

  @Test
  void qdrantsVariableOrASettingSaysThatTheEndpointHasTheBucket() {
    environment.put("AWS_VIRTUAL_HOSTED_STYLE_REQUEST", "perhaps");
    assertThat(faults()).singleElement().asString().contains("must be true or false");

    environment.put("AWS_VIRTUAL_HOSTED_STYLE_REQUEST", "1");
    assertThat(bucket().settings().endpointHasBucket()).isTrue();

    environment.put(S3 + "ENDPOINT_HAS_BUCKET", "false");
    assertThat(bucket().settings().endpointHasBucket()).isFalse();
  }

  @Test
  void anInvalidEndpointIsReportedWithoutItsPassword() {
    environment.put("AWS_ENDPOINT", "ftp://me:password@minio");

    assertThat(faults().toString())
        .contains("AWS_ENDPOINT", "ftp://minio")
        .doesNotContain("password");
  }

  @Test
  void withoutKeysTheMostSpecificRoleIsUsed() {
    environment.keySet().removeIf(name -> name.contains("ACCESS_KEY"));
    environment.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:1");
    assertThat(credentials())
        .isEqualTo(new S3Credentials.InstanceRole(Optional.of(URI.create("http://127.0.0.1:1"))));
    environment.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://127.0.0.1:1");
    assertThat(credentials()).isEqualTo(new S3Credentials.ContainerRole());
    environment.putAll(Map.of("AWS_WEB_IDENTITY_TOKEN_FILE", "token", "AWS_ROLE_ARN", "role"));
    assertThat(credentials())
        .isEqualTo(
            new S3Credentials.WebIdentity("role", Path.of("token"), "sampo", Optional.empty()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "AWS_WEB_IDENTITY_TOKEN_FILE",
        "AWS_EC2_METADATA_DISABLED",
        "AWS_EC2_METADATA_SERVICE_ENDPOINT"
      })
  void aRoleThatCannotWorkIsAnError(String variable) {
    environment.keySet().removeIf(name -> name.contains("ACCESS_KEY"));
    environment.put(variable, "true");
    assertThat(faults()).singleElement().asString().contains(variable);
  }

  @Test
  void theEncryptionVariablesOfQdrantAreRead() {
    set("AWS_SERVER_SIDE_ENCRYPTION=aws:kms AWS_SSE_KMS_KEY_ID=id AWS_SSE_BUCKET_KEY_ENABLED=Y");
    assertThat(faults()).isEmpty();
    assertThat(bucket().settings().encryption())
        .isEqualTo(S3Encryption.managed("aws:kms", Optional.of("id"), Optional.of(true)));

    set("AWS_SERVER_SIDE_ENCRYPTION=AES256 AWS_SSE_KMS_KEY_ID= AWS_SSE_BUCKET_KEY_ENABLED=false");
    assertThat(faults()).isEmpty();
    assertThat(bucket().settings().encryption().headers())
        .isEqualTo(Map.of("x-amz-server-side-encryption", "AES256"));

    set("AWS_SERVER_SIDE_ENCRYPTION=sse-c AWS_SSE_CUSTOMER_KEY_BASE64=" + CUSTOMER_KEY);
    assertThat(faults()).isEmpty();
    assertThat(bucket().settings().encryption())
        .isEqualTo(S3Encryption.customer(CUSTOMER_KEY))
        .asString()
        .doesNotContain(CUSTOMER_KEY);
  }

  /** The error names the last variable. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "AWS_SERVER_SIDE_ENCRYPTION=kms",
        "AWS_SERVER_SIDE_ENCRYPTION=sse-c",
        "AWS_SSE_KMS_KEY_ID=SECRET",
        "AWS_SSE_CUSTOMER_KEY_BASE64=" + CUSTOMER_KEY,
        "AWS_SERVER_SIDE_ENCRYPTION=sse-c AWS_SSE_CUSTOMER_KEY_BASE64=SECRET",
        "AWS_SERVER_SIDE_ENCRYPTION=AES256 AWS_SSE_KMS_KEY_ID=SECRET",
        "AWS_SERVER_SIDE_ENCRYPTION=aws:kms AWS_SSE_CUSTOMER_KEY_BASE64=" + CUSTOMER_KEY,
        "AWS_SERVER_SIDE_ENCRYPTION=aws:kms AWS_SSE_BUCKET_KEY_ENABLED=perhaps",
        "AWS_SERVER_SIDE_ENCRYPTION=aws:kms AWS_SSE_KMS_KEY=SECRET",
        "AWS_PROXY_URL=http://me:SECRET@proxy",
        "AWS_DISABLE_SYSTEM_CERTIFICATES=true"
      })
  void aProtectionThatWouldBeIgnoredIsAnError(String variables) {
    set(variables);
    var last = variables.substring(variables.lastIndexOf(' ') + 1).split("=", 2)[0];
    assertThat(faults()).singleElement().asString().contains(last).doesNotContain("SECRET");
  }

  @Test
  void theEndpointOfS3WinsOverThatOfAllServices() {
    set("AWS_ENDPOINT_URL_S3=https://own");
    assertThat(bucket().settings().endpoint()).contains(URI.create("https://own"));
  }

  private void set(String variables) {
    for (var variable : variables.split(" ", -1)) {
      var parts = variable.split("=", 2);
      environment.put(parts[0], parts[1]);
    }
  }

  private S3Credentials credentials() {
    assertThat(faults()).isEmpty();
    return bucket().settings().credentials();
  }
}
