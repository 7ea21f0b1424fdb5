package io.sampo.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.rows.Input;
import io.sampo.node.cli.rows.TextOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that could hang a load or give it wrong rows, such as {@link ReaderFuzzTest} finds. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DataFileChecksTest {
  private static final String MISMATCH = "the pages of column 'name' do not match the footer";

  @TempDir Path folder;

  private Path write(String name, String content) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    return Files.writeString(folder.resolve(name), content, ISO_8859_1);
  }

  private List<Object> read(Path path, @Nullable Charset encoding) {
    var options = new TextOptions(encoding, null, null, null, List.of(), null);
    var names = new ArrayList<Object>();
    try (var input =
            Input.open(
                List.of(path.toString()),
                _ -> false,
                InputStream.nullInputStream(),
                folder,
                options,
                Assertions::fail);
        var cursor = input.read()) {
      for (var row = cursor.next(); row != null; row = cursor.next()) {
        if (row.fault() != null) {
          throw row.error();
        }
        names.add(String.valueOf(row.values().get("name")));
      }
      input.warnOfUnusedOptions();
    }
    return names;
  }

  private void assertRejected(Path path, String message) {
    assertThatThrownBy(() -> read(path, null))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining(message);
  }

  /** Returns a table whose binary column has "Köln" and two bytes that are no UTF-8. */
  private static String table() throws IOException {
    return FuzzSample.resource("bytes.parquet");
  }

  @Test
  void aPageMustEndWithinItsColumn() throws IOException {
    var longer = table().replaceFirst("(?s)(\25\0\25.\25).", "$1\100");

    assertRejected(write("a.parquet", longer), MISMATCH);
  }

  /** The patterns match the start of a page's header, up to its size or its number of values. */
  @ParameterizedTest
  @ValueSource(strings = {"\25\4\25", "\25\4\25.\25.L\25", "\25\0\25.\25.,\25"})
  void aPageCannotClaimGigabytes(String start) throws IOException {
    var huge = table().replaceFirst("(?s)(" + start + ").", "$1\376\377\377\377\7");
    // The footer gets the column's new size, which it has twice.
    var size = table().replaceFirst("(?s).*\26(..)\26\\1.*", "$1");
    var larger = (char) (size.charAt(0) + 2 * 4) + size.substring(1);

    assertRejected(write("a.parquet", huge.replace("\26" + size, "\26" + larger)), MISMATCH);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({"levels of 1 GiB, 904, feffffff07", "a row group without rows, 1502, 00"})
  void nestedColumnsAreCheckedToo(String damage, int offset, String hex) throws IOException {
    var bytes = new String(HexFormat.of().parseHex(hex), ISO_8859_1);
    var content =
        new StringBuilder(FuzzSample.resource("nested.parquet"))
            .replace(offset, offset + bytes.length(), bytes);

    assertRejected(write("a.parquet", content.toString()), "do not match the footer");
  }

  @Test
  void invalidTextInParquetIsAFaultOfItsRow() throws IOException {
    var latin = FuzzSample.resource("plain.parquet").replace("K\303\266ln 12", "K\366lln 12");

    assertRejected(write("a.parquet", latin), "row 13, column 'text': the text is not valid UTF-8");
  }

  @Test
  void binaryValuesAreTextIfImpalaWroteThemOrTheyHaveAnEncoding() throws Exception {
    var arrow = write("arrow.parquet", table());
    var impala = write("impala.parquet", table().replace("parquet-cpp-arrow", "impala version 4."));

    assertThat(read(arrow, null)).containsExactly("S8O2bG4=", "/wA=");
    assertThat(read(arrow, UTF_8)).containsExactly("Köln", "/wA=");
    assertThat(read(impala, null)).containsExactly("Köln", "/wA=");
  }

  @Test
  void aFileWithTwoArraysIsNotLoadedInPart() throws IOException {
    var array = FuzzSample.numpy().getFirst().content();

    assertRejected(write("a.npy", array + array), "more data than the shape");
  }

  @Test
  void anArrayWithoutItsMagicNumberIsNotReadAsText() throws IOException {
    var array = FuzzSample.numpy().getFirst().content();

    assertRejected(write("a.npy", "x".repeat(3000) + array.substring(1)), "a binary file");
  }

  @Test
  void theChecksumOfAZipEntryIsVerified() throws IOException {
    var zip = new StringBuilder(FuzzSample.csv().getLast().content());
    int checksum = zip.indexOf("PK\1\2") + 16;
    zip.setCharAt(checksum, (char) (zip.charAt(checksum) ^ 1));

    assertRejected(write("a.zip", zip.toString()), "Checksum");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "_delta_log/0.json",
        ".hoodie/hoodie.properties",
        "metadata/v1.metadata.json",
        "metadata/00001-7f.gz.metadata.json"
      })
  void noPartOfATableWithALogIsLoaded(String log) throws Exception {
    var file = write("lake/people/year=2024/a.parquet", table());
    var beside = write("lake/b.parquet", table());
    write("lake/metadata/report.pdf.metadata.json", "{}");
    write("lake/people/" + log, "{}");
    var link =
        Files.createSymbolicLink(
            Files.createDirectory(folder.resolve("links")).resolve("a.parquet"), file);

    for (var part :
        List.of(
            file,
            file.resolveSibling(""),
            beside.resolveSibling(""),
            link,
            link.resolveSibling(""))) {
      assertRejected(part, "people is a Delta Lake, Hudi or Iceberg table");
    }
    assertThat(read(beside, null)).hasSize(2);
  }
}
