package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.backup.store.BucketSettings;
import io.sampo.cluster.backup.store.TestBucket;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests the log of a peer whose bucket denies every request. */
class FailedBackupLogTest extends ArchiveFixture {
  @Override
  Optional<BucketSettings> bucketSettings() {
    return Optional.ofNullable(bucket).map(denying -> denying.settings("wrong", ""));
  }

  @Test
  void aFailureIsLoggedAlthoughItsClientWaits() throws Exception {
    bucket = TestBucket.start();
    var node = start(1);
    node.create(1, 1, null);
    var snapshots = node.node().snapshots();
    var logger = (Logger) LoggerFactory.getLogger("io.sampo.cluster.backup.task");
    var log = new ListAppender<ILoggingEvent>();
    log.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(log);
    try {
      assertThatThrownBy(() -> get(snapshots.backups().create(List.of())))
          .hasMessageContaining("403");
      assertThatThrownBy(() -> get(snapshots.create(new SnapshotScope.OfCollection("c"))))
          .hasMessageContaining("403");
    } finally {
      logger.detachAppender(log);
      logger.setLevel(null);
    }

    assertThat(log.list)
        .map(ILoggingEvent::getFormattedMessage)
        .satisfiesExactly(
            line -> assertThat(line).contains("Cannot create a backup", "403"),
            line -> assertThat(line).contains("Cannot create a snapshot of collection c", "403"));
  }
}
