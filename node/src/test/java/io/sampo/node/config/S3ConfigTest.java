package io.sampo.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.operations.snapshot.S3BucketSettings;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class S3ConfigTest {
  private static final String S3 = "QDRANT__STORAGE__SNAPSHOTS_CONFIG__S3_CONFIG__";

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

  private S3Config bucket() {
    return new S3Config(
        MergedConfig.of(List.of(EnvVarConfigReader.read(environment, "QDRANT__"))), environment);
  }

  @Test
  void theVariablesOfAwsSupplyWhatTheConfigurationLeavesOut() {
    assertThat(bucket().faults()).isEmpty();
    assertThat(bucket().settings())
        .contains(
            new S3BucketSettings(
                "b",
                "",
                "eu-west-1",
                "temporary",
                "secret",
                Optional.of("token"),
                Optional.of(URI.create("http://minio_1:9000"))));

    environment.put("AWS_REGION", "eu-north-1");
    assertThat(bucket().settings()).map(S3BucketSettings::region).contains("eu-north-1");
  }

  @Test
  void theConfigurationWinsAndItsKeyGetsNoForeignToken() {
    environment.putAll(Map.of(S3 + "REGION", "us-west-2", S3 + "ACCESS_KEY", "permanent"));

    var settings = bucket().settings().orElseThrow();

    assertThat(settings.region()).isEqualTo("us-west-2");
    assertThat(settings.accessKey()).isEqualTo("permanent");
    assertThat(settings.sessionToken()).isEmpty();
  }

  @Test
  void anInvalidEndpointIsReportedWithoutItsPassword() {
    environment.put("AWS_ENDPOINT", "ftp://me:password@minio");

    assertThat(bucket().faults().toString())
        .contains("AWS_ENDPOINT", "ftp://minio")
        .doesNotContain("password");
  }
}
