package io.sampo.cluster.backup.store;

import io.sampo.runtime.SystemScheduler;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The emulator checks no credentials. {@link GcsCredentialsTest} covers them. */
@Tag("long")
class GcsContractTest extends BucketContract {
  private static BucketEmulator server;

  @BeforeAll
  static void start() throws IOException {
    server = BucketEmulator.start(BucketEmulator.Cloud.GCS);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Override
  BucketSettings settings(String host, String bucket, String prefix) {
    return server.settings(host, bucket, prefix);
  }

  @Test
  void aListingHasAllPages() {
    var settings = settings("127.0.0.1", "backups", "paged");
    assertListsAllPages(settings.open(addingToListings("maxResults=2"), SystemScheduler.INSTANCE));
  }
}
