package io.sampo.cluster.control.metadata;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.recorded.GoldenFile;
import org.junit.jupiter.api.Test;

class RecordedLogTest {
  @Test
  void entriesOfTheLogAreAsReleased() {
    new GoldenFile<>(
            "log-operation",
            RaftLogOperation.class,
            RaftLogEntryCodec::write,
            RaftLogEntryCodec::readOperation)
        .check();
  }

  @Test
  void answersOfTheLogAreAsReleased() {
    new GoldenFile<>(
            "log-answer",
            RaftApplyResult.class,
            RaftLogEntryCodec::write,
            RaftLogEntryCodec::readResponse)
        .check();
  }

  @Test
  void storedCollectionsAreAsReleased() {
    new GoldenFile<>(
            "stored-collection",
            CollectionEntry.class,
            entry -> RaftLogEntryCodec.bytes(entry, CollectionEntry.class),
            bytes -> RaftLogEntryCodec.read(bytes, CollectionEntry.class))
        .check();
  }
}
