package io.sampo.storage.journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Simulates a power loss: copies a journal at one of its fsyncs and derives what the disk could
 * hold if the machine had stopped there.
 */
final class PowerLossSimulator {
  private static final int PAGE_BYTES = 512;

  private final long seed;
  private final Random random;
  private final Path home;
  private final Path picture;
  private final Path image;
  private final int atForce;
  private final Path oldIndex;
  private final int indexAtForce;

  /** File sizes at their last fsync. */
  private final Map<String, Long> durable = new HashMap<>();

  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
  private final Map<String, Long> deleted = new ConcurrentHashMap<>();
  private Map<String, Long> acknowledgedThen = Map.of();
  private Map<String, Long> deletedThen = Map.of();
  private boolean taken;

  PowerLossSimulator(Path folder, long seed) {
    this.seed = seed;
    this.random = new Random(seed);
    this.home = folder.resolve("home");
    this.picture = folder.resolve("picture");
    this.image = folder.resolve("image");
    this.oldIndex = folder.resolve("old-index");
    this.atForce = 3 + random.nextInt(14);
    this.indexAtForce = 3 + random.nextInt(atForce);
  }

  long seed() {
    return seed;
  }

  Path home() {
    return home;
  }

  int size() {
    return 100 + (int) (seed % 7) * 400;
  }

  /**
   * Captures the files at the chosen fsync. Runs in the commit loop, so nothing more becomes
   * durable meanwhile.
   */
  void beforeForce(int forcesSoFar) {
    try {
      if (!taken && forcesSoFar == indexAtForce) {
        JournalFixture.copy(home.resolve(WalRecovery.INDEX_FOLDER), oldIndex);
      }
      if (!taken && forcesSoFar >= atForce) {
        taken = true;
        JournalFixture.copy(home, picture);
        acknowledgedThen = Map.copyOf(acknowledged);
        deletedThen = Map.copyOf(deleted);
      }
      if (!taken) {
        for (Path segment : JournalFixture.segments(home)) {
          durable.put(segment.getFileName().toString(), Files.size(segment));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void acknowledged(String pid, long number) {
    acknowledged.put(pid, number);
  }

  void deleted(String pid, long upTo) {
    deleted.put(pid, upTo);
  }

  long acknowledgedOf(String pid) {
    return acknowledgedThen.getOrDefault(pid, 0L);
  }

  long deletedOf(String pid) {
    return deletedThen.getOrDefault(pid, 0L);
  }

  /** Returns the journal directory as it is found after the crash. */
  Path image() throws IOException {
    if (!taken) {
      throw new AssertionError("seed %d: fewer forces than expected".formatted(seed));
    }
    Files.createDirectories(image);
    for (Path segment : JournalFixture.segments(picture)) {
      var name = segment.getFileName().toString();
      var bytes = Files.readAllBytes(segment);
      int safe = (int) Math.min(bytes.length, durable.getOrDefault(name, 0L));
      int length = safe + (bytes.length > safe ? random.nextInt(bytes.length - safe + 1) : 0);
      if (random.nextInt(3) == 0) {
        length = bytes.length;
      }
      var kept = Arrays.copyOf(bytes, length);
      for (int page = safe / PAGE_BYTES * PAGE_BYTES; page < length; page += PAGE_BYTES) {
        if (random.nextInt(3) == 0) {
          Arrays.fill(kept, Math.max(page, safe), Math.min(page + PAGE_BYTES, length), (byte) 0);
        }
      }
      Files.write(image.resolve(name), kept);
    }
    switch (random.nextInt(3)) {
      case 0 -> {
        if (Files.exists(oldIndex)) {
          JournalFixture.copy(oldIndex, image.resolve(WalRecovery.INDEX_FOLDER));
        }
      }
      case 1 ->
          JournalFixture.copy(
              picture.resolve(WalRecovery.INDEX_FOLDER), image.resolve(WalRecovery.INDEX_FOLDER));
      default -> {
        // The index is lost.
      }
    }
    return image;
  }
}
