package io.sampo.cluster.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the S3 client against a server that is used in production. */
@Tag("long")
class SeaweedFsContractTest extends BucketContract {
  private static BucketEmulator server;

  @BeforeAll
  static void start() throws IOException {
    server = BucketEmulator.start(BucketEmulator.Cloud.S3);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Override
  S3BucketSettings settings(String host, String bucket, String prefix) {
    return (S3BucketSettings) server.settings(host, bucket, prefix);
  }

  /** SeaweedFS creates a missing bucket when an administrator writes to it. */
  @Test
  @Override
  void aMissingBucketIsNamed() {
    assertThatThrownBy(() -> open(settings("127.0.0.1", "absent", "")).list("c"))
        .hasMessageContaining("s3://absent answers with status 404: NoSuchBucket");
  }

  @Test
  void requestsToAnEndpointThatHasTheBucketAreSigned() throws IOException {
    var valid = settings(LoopbackNames.WITH_UNDERSCORE, "backups", "own");
    var url = valid.endpoint().map(service -> URI.create(service + "/backups"));
    var direct =
        open(
            new S3BucketSettings(
                "backups",
                "own",
                valid.region(),
                valid.credentials(),
                url,
                true,
                valid.encryption()));

    direct.write("c/a b", bytes("1"));

    assertThat(direct.list("c")).hasSize(1);
    assertThat(content(open(valid), "c/a b")).isEqualTo(bytes("1"));
  }

  /** The server closes the connection without reading the content. */
  @Test
  void aLargeUploadWithAWrongKeyIsReportedAtOnce() {
    var valid = settings("127.0.0.1", "backups", "");
    var keys = new S3Credentials.Keys("nobody", "wrong", Optional.empty());
    var denied =
        open(
            new S3BucketSettings(
                valid.bucket(),
                "",
                valid.region(),
                keys,
                valid.endpoint(),
                false,
                valid.encryption()));

    assertThatThrownBy(() -> denied.write("a", new byte[15 << 20]))
        .hasMessageContaining("status 403");
  }
}
