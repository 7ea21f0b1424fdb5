package io.sampo.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WalWriterTest {
  @TempDir Path folder;

  @Test
  void onlyAnEventThatCannotBeEncodedIsARejectedWrite() throws IOException {
    var tooLong = "x".repeat(1 << 16);
    var events = List.of(TestEvent.of("a", 1, "fits"), TestEvent.of(tooLong, 2, "does not"));
    var settings = JournalFixture.settings(folder);
    var start = LogPosition.startOf(1);
    try (var files = DiskWalSegmentStore.open(folder)) {
      WalWriter.createSegment(files, 1);
      try (var log = new WalWriter(files, settings, new JournalStats(), System::nanoTime, start)) {
        assertThatThrownBy(() -> log.append(events, new ArrayList<>()))
            .isInstanceOf(RejectedWriteException.class);
        assertThat(log.end()).isEqualTo(start);

        assertThatThrownBy(() -> log.appendDeletion(tooLong, 1, 1, 2))
            .isInstanceOf(IllegalArgumentException.class);
      }
    }
  }
}
