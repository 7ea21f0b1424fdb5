package io.sampo.node.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.cli.admin.Progress;
import io.sampo.node.cli.admin.VirtualTicker;
import java.io.BufferedReader;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringWriter;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TerminalOutputTest {
  @Test
  void tablesAlignWideAndEscapedText() {
    var table = new Table("NAME", "SIZE").alignRight("SIZE");
    table.add("東京", TerminalTextFormatter.bytes(1023));
    table.add("a\n", TerminalTextFormatter.bytes(3 << 19));

    assertThat(table.lines())
        .containsExactly("NAME          SIZE", "東京        1023 B", "a<U+000A>  1.5 MiB");
  }

  private static String progress(int columns) {
    var text = new StringWriter();
    var writer = new PrintWriter(text);
    var terminal =
        new Terminal(new BufferedReader(Reader.nullReader()), writer, writer, false, columns);
    var ticker = new VirtualTicker();
    try (var display = new ProgressDisplay(terminal, ticker)) {
      ticker.sleep(Duration.ofSeconds(65));
      display.show(new Progress(1, 4, "Moving replicas"));
    }
    return text.toString();
  }

  @Test
  void theBarFitsTheTerminalAndIsErasedAtTheEnd() {
    assertThat(progress(35))
        .startsWith("\r[#####               ] 1:05 Moving\033[K")
        .endsWith("\r\033[K");
  }

  @Test
  void progressIsPlainLinesWithoutATerminal() {
    assertThat(progress(0)).isEqualTo("Moving replicas\n");
  }
}
