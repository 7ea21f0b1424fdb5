package io.sampo.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.hash.Sha256;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotReaderTest {
  @TempDir Path folder;
  private Path file;
  private Path extracted;

  @BeforeEach
  void places() {
    file = folder.resolve("a.snapshot");
    extracted = folder.resolve("extracted");
  }

  private SnapshotWriter.WrittenSnapshot write(String... names) {
    try (var writer = new SnapshotWriter(file)) {
      for (var name : names) {
        writer.add(name, ("what is in " + name).getBytes(StandardCharsets.UTF_8));
      }
      return writer.finish();
    }
  }

  private void extract() throws IOException, BadSnapshotException {
    try (var in = ImmutableFileOperations.read(file)) {
      new SnapshotReader(in, Reservation.UNLIMITED).extract(extracted);
    }
  }

  @Test
  void givesBackWhatWasWritten() throws Exception {
    var source = new ByteArrayInputStream(new byte[3_000_000]);
    try (var writer = new SnapshotWriter(file)) {
      writer.add("first.json", "{}".getBytes(StandardCharsets.UTF_8));
      writer.add("deep/er/rows", source, 2_000_001);
      writer.add("empty", new byte[0]);
      writer.finish();
    }

    try (var in = ImmutableFileOperations.read(file)) {
      var reader = new SnapshotReader(in, Reservation.UNLIMITED);
      assertThat(reader.first("first.json")).asString(StandardCharsets.UTF_8).isEqualTo("{}");
      reader.extract(extracted);
    }

    assertThat(extracted.resolve("deep/er/rows")).hasSize(2_000_001);
    assertThat(extracted.resolve("empty")).isEmptyFile();
  }

  @Test
  void saysTheChecksumOfTheFile() throws IOException {
    var written = write("a", "b");

    assertThat(written.sha256()).isEqualTo(Sha256.of(Files.readAllBytes(file))).hasSize(64);
    assertThat(written.sizeBytes()).isEqualTo(file.toFile().length());
  }

  @Test
  void otherToolsCanReadIt() throws Exception {
    write("a", "b/c");
    Files.createDirectory(extracted);
    var sum = OS.MAC.isCurrentOs() ? "shasum -a 256" : "sha256sum";
    var script = "tar xf '%s' && %s --status -c %s".formatted(file, sum, SnapshotWriter.SUMS);
    var check = new ProcessBuilder("sh", "-c", script).directory(extracted.toFile()).start();

    assertThat(check.waitFor()).isZero();
    assertThat(extracted.resolve("b/c")).hasContent("what is in b/c");
  }

  /**
   * Truncates within a header, a file and the checksums, and just before the end of the archive.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 100, 512, 700, 1024, 1600, 2100})
  void rejectsWhatIsCutShort(int length) throws IOException {
    write("a", "b");
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), length));

    assertThatThrownBy(() -> extract())
        .isInstanceOf(BadSnapshotException.class)
        .hasMessage("it is cut short");
  }

  /** Corrupts a file's name, size and content, and the checksums. */
  @ParameterizedTest
  @ValueSource(ints = {0, 130, 515, 2565})
  void rejectsWhatIsDamaged(int at) throws IOException {
    write("a", "b");
    var bytes = Files.readAllBytes(file);
    bytes[at] ^= 1;
    Files.write(file, bytes);

    assertThatThrownBy(() -> extract()).isInstanceOf(BadSnapshotException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"../outside", "/outside", "a/../../outside", "."})
  void writesNowhereElse(String name) {
    write(name);

    assertThatThrownBy(() -> extract())
        .isInstanceOf(BadSnapshotException.class)
        .hasMessageContaining("is named");
    assertThat(folder.resolve("outside")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"a, a", "a, a/b", "a/b/c, a/b"})
  void rejectsANameThatIsUsedTwice(String first, String second) {
    write(first, second);

    assertThatThrownBy(() -> extract())
        .isInstanceOf(BadSnapshotException.class)
        .hasMessageContaining("used twice");
  }

  @Test
  void asksToDecompressAGzipFile() throws IOException {
    write("a");
    var compressed = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(compressed)) {
      Files.copy(file, out);
    }

    var in = new ByteArrayInputStream(compressed.toByteArray());
    assertThatThrownBy(() -> new SnapshotReader(in, Reservation.UNLIMITED).first("a"))
        .hasMessageStartingWith("it is compressed with gzip");
  }

  @Test
  void theSizeThatAHeaderAnnouncesIsReservedBeforeItIsAllocated() {
    var header = Tar.header(new Tar.Entry("a", 60 << 20));

    try (var memory = new MemoryBudget(1 << 20, Duration.ZERO).open(MemoryBudget.Use.REQUEST)) {
      assertThatThrownBy(
              () -> new SnapshotReader(new ByteArrayInputStream(header), memory).first("a"))
          .isInstanceOfSatisfying(
              RejectedException.class,
              e -> assertThat(e.rejection()).isInstanceOf(Rejection.TooLarge.class));
    }
  }

  @Test
  void aFileOfEightGibibytesHasItsSize() throws Exception {
    var entry = new Tar.Entry("large", (1L << 33) + 5);

    assertThat(Tar.entry(Tar.header(entry))).isEqualTo(entry);
  }

  /** A link, a folder, and the extension headers of PAX and GNU, whose content is unbounded. */
  @ParameterizedTest
  @ValueSource(chars = {'2', '5', 'x', 'g', 'L'})
  void rejectsEntriesThatAreNotRegularFiles(char type) {
    var entry = new TarArchiveEntry("a", (byte) type);
    entry.setSize(1L << 32);
    var header = new byte[Tar.BLOCK];
    entry.writeEntryHeader(header);

    assertThatThrownBy(() -> Tar.entry(header)).hasMessage("it holds something else than files");
  }

  @Test
  void aDamagedHeaderIsAlwaysReportedAsABadSnapshot() {
    for (int at = 0; at < Tar.BLOCK; at++) {
      for (int bit : new int[] {0x01, 0x80}) {
        var header = Tar.header(new Tar.Entry("a", 1));
        header[at] ^= (byte) bit;

        assertThatThrownBy(() -> Tar.entry(header)).isInstanceOf(BadSnapshotException.class);
      }
    }
  }

  @Test
  void rejectsAnyOtherFile() throws IOException {
    Files.writeString(file, "no archive ".repeat(100));

    assertThatThrownBy(() ->
            new SnapshotReader(
                    new ByteArrayInputStream(Files.readAllBytes(file)), Reservation.UNLIMITED)
                .first("a"))
        .isInstanceOf(BadSnapshotException.class)
        .hasMessageStartingWith("it is no tar archive");
  }
}
