package io.sampo.cluster.control.metadata;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.recorded.GoldenFile;
import org.junit.jupiter.api.Test;

class RecordedLogTest {
  @Test
  void entriesOfTheLogAreAsReleased() {
    new GoldenFile<>(
            "log-operation", RaftLogOperation.class, LogCodec::write, LogCodec::readOperation)
        .check();
  }

  @Test
  void answersOfTheLogAreAsReleased() {
    new GoldenFile<>("log-answer", RaftLogResult.class, LogCodec::write, LogCodec::readResponse)
        .check();
  }

  @Test
  void storedCollectionsAreAsReleased() {
    new GoldenFile<>(
            "stored-collection",
            CollectionEntry.class,
            entry -> LogCodec.bytes(entry, CollectionEntry.class),
            bytes -> LogCodec.read(bytes, CollectionEntry.class))
        .check();
  }
}
