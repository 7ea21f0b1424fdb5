package io.sampo.cluster.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.azure.storage.blob.models.AccessTier;
import com.azure.storage.blob.sas.BlobContainerSasPermission;
import com.azure.storage.blob.sas.BlobServiceSasSignatureValues;
import io.sampo.cluster.backup.store.SnapshotStore.Removal;
import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.runtime.SystemScheduler;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.storage.model.RejectedException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class AzureContractTest extends BucketContract {
  private static BucketEmulator server;

  @BeforeAll
  static void start() throws IOException {
    server = BucketEmulator.start(BucketEmulator.Cloud.AZURE);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Override
  AzureBucketSettings settings(String host, String bucket, String prefix) {
    return (AzureBucketSettings) server.settings(host, bucket, prefix);
  }

  private AzureBucketSettings with(AzureCredentials credentials, String prefix) {
    var valid = settings("127.0.0.1", "backups", "");
    return new AzureBucketSettings(
        valid.account(), valid.bucket(), prefix, credentials, valid.endpoint());
  }

  private static AzureCredentials.SasToken sas(String permissions) {
    var values =
        new BlobServiceSasSignatureValues(
            OffsetDateTime.parse("2999-01-01T00:00:00Z"),
            BlobContainerSasPermission.parse(permissions));
    return new AzureCredentials.SasToken(server.container().generateSas(values));
  }

  @Test
  void aListingHasAllPages() {
    var settings = with(sas("rwdl"), "paged"); // a key would also sign the parameters
    assertListsAllPages(settings.open(addingToListings("maxresults=2"), SystemScheduler.INSTANCE));
  }

  @Test
  void aSasTokenAllowsWhatItNames() throws IOException {
    var writer = open(with(sas("rwdl"), "sas"));
    var token = sas("r");
    var reader = open(with(token, "sas"));

    writer.add(Files.write(folder.resolve("file"), new byte[(16 << 20) + 1]), "a");

    assertThat(content(reader, "a")).hasSize((16 << 20) + 1);
    assertThatThrownBy(() -> reader.tryRemove("a"))
        .hasMessageContainingAll("403", "AuthorizationPermissionMismatch")
        .hasMessageNotContaining("sig=");
    assertThat(writer.tryRemove("a")).isEqualTo(Removal.DONE);
  }

  @Test
  void aWrongKeyIsReportedAtOnce() {
    var denied = open(with(new AzureCredentials.AccessKey("d3Jvbmcga2V5"), ""));

    for (Runnable request :
        List.<Runnable>of(
            () -> denied.list(""),
            () -> denied.find("a"),
            () -> denied.read("a"),
            () -> denied.write("a", bytes("1")),
            () -> denied.remove("a"))) {
      assertThatThrownBy(request::run)
          .isInstanceOf(RejectedException.class)
          .hasMessageContainingAll("az://backups answers with status 403", "check the credentials");
    }
  }

  @Test
  void anArchivedBlobIsMarkedAndUsingItSaysWhatToDo() {
    var cold = open(settings("127.0.0.1", "backups", "cold"));
    cold.write("c/a", bytes("1"));

    server.container().getBlobClient("cold/c/a").setAccessTier(AccessTier.ARCHIVE);

    assertThat(cold.list("c")).singleElement().matches(StoredFile::archived);
    assertThat(cold.find("c/a")).get().matches(StoredFile::archived);
    var advice = "c/a is archived in az://backups/cold/; rehydrate";
    assertThatThrownBy(() -> cold.read("c/a")).hasMessageContaining(advice);
    assertThatThrownBy(() -> cold.write("c/a", bytes("1"))).hasMessageContaining(advice);
  }

  @Test
  void aBlobIsDeletedAlthoughAzureHasASnapshotOfIt() {
    var kept = open(settings("127.0.0.1", "backups", "kept"));
    kept.write("c/a", bytes("1"));
    server.container().getBlobClient("kept/c/a").createSnapshot();

    assertThat(kept.tryRemove("c/a")).isEqualTo(Removal.DONE);

    assertThat(kept.list("c")).isEmpty();
  }

  @Test
  void anUploadSurvivesTheCommitOfTheSameFileByAnotherPeer() throws IOException {
    var content = random((16 << 20) + 1);
    var file = Files.write(folder.resolve("file"), content);
    var settings = settings("127.0.0.1", "backups", "twice");
    var other = open(settings);
    HttpConnector overtaken =
        url -> {
          if (url.toString().contains("comp=blocklist")) {
            other.add(file, "a");
          }
          return HttpConnector.DEFAULT.open(url);
        };

    settings.open(overtaken, SystemScheduler.INSTANCE).add(file, "a");

    assertThat(Arrays.mismatch(content(other, "a"), content)).isEqualTo(-1);
  }
}
