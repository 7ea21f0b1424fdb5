package io.sampo.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.model.RejectedException;
import java.util.List;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class FormFieldReaderTest {
  /** Has lines that begin like the boundary, and ends in half a line end. */
  private static final String CONTENT = "\r\n--bx\r\n--b x\n--b-\r\n-\r\n--\0ÿ\r";

  private static final String USUAL = part("form-data; name=\"file\"; filename=\"c\"", CONTENT);
  private static final String END = "--b--\r\n";

  static List<String> forms() {
    return List.of(
        USUAL + END,
        USUAL + "--b--",
        "\r\na preamble\r\n" + USUAL + END + "an epilogue\r\n" + USUAL,
        USUAL.replaceFirst("--b", "--b \t") + END,
        USUAL.replaceFirst("\r\n", "\r\nContent-Type: ?;;\r\nno header\r\n") + END,
        USUAL + part("form-data; name=file", "the second") + END,
        part("form-data; filename=\"\\\"; name=file\"; name=a", "") + USUAL + END,
        "--b\r\nContent-Disposition: form-data; name=empty\r\n\r\n" + USUAL + END,
        "--b\r\n\r\nno headers\r\n" + USUAL + END,
        part("form-data; name=\"file\"; filename=\"c\";", CONTENT) + END,
        part("form-data; filename=my c; name=file", CONTENT) + END,
        part("form-data;Name = \"file\";FileName=\"C:\\Köln\\\"", CONTENT) + END,
        "--b\ncontent-disposition:form-data; name=file\n\n" + CONTENT + "\n--b--\n");
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("forms")
  void extractsTheFieldWhereverTheFormIsSplit(String form) {
    for (int size = 1; size <= form.length(); size++) {
      assertThat(read(form, size)).as("in reads of %d", size).isEqualTo(CONTENT);
    }
  }

  static List<Arguments> faults() {
    return List.of(
        Arguments.of("", "does not start with its boundary"),
        Arguments.of((USUAL + END).replace("--b", "--c"), "does not start with its boundary"),
        Arguments.of("x".repeat(2 << 20) + "\r\n" + USUAL + END, "does not start with"),
        Arguments.of(USUAL, "ends before its closing boundary"),
        Arguments.of(USUAL + "--b\r\nContent-", "ends before its closing boundary"),
        Arguments.of(END, "has no field `file`"),
        Arguments.of(part("form-data; name=File", "x") + END, "has no field `file`"),
        Arguments.of(USUAL.repeat(101) + END, "more than 100 parts"),
        Arguments.of("--b\r\n" + "a: b\r\n".repeat(3000), "headers exceed"),
        Arguments.of("--b\r\n" + "a".repeat(20_000), "headers exceed"),
        Arguments.of(USUAL + "--b" + " ".repeat(20_000), "headers exceed"));
  }

  @ParameterizedTest(name = "{index}: {1}")
  @MethodSource("faults")
  void namesTheFaultOfAForm(String form, String fault) {
    assertThatThrownBy(() -> read(form, 1000))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining(fault);
  }

  private static String part(String disposition, String content) {
    return "--b\r\nContent-Disposition: " + disposition + "\r\n\r\n" + content + "\r\n";
  }

  private static String read(String form, int size) {
    var bytes = ByteString.fromString(form, ISO_8859_1);
    var reader = new FormFieldReader("b", "file");
    var content = ByteString.emptyByteString();
    for (int at = 0; at < bytes.length(); at += size) {
      content = content.concat(reader.read(bytes.slice(at, at + size)));
    }
    reader.finish();
    return content.decodeString(ISO_8859_1);
  }
}
