package io.sampo.cluster.backup.store;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.model.RejectedException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class S3ContractTest extends BucketContract {
  private static TestBucket server;

  @BeforeAll
  static void start() throws Exception {
    server = TestBucket.start();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Override
  BucketSettings settings(String host, String bucket, String prefix) {
    var valid = server.settings("secret", prefix, host);
    return new S3BucketSettings(
        bucket,
        prefix,
        valid.region(),
        valid.credentials(),
        valid.endpoint(),
        false,
        S3Encryption.DEFAULT);
  }

  @Test
  void invalidCredentialsAreReportedWithTheReason() {
    assertThatThrownBy(() -> open(server.settings("wrong", "")).list(""))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("s3://backups answers with status 403");
  }
}
