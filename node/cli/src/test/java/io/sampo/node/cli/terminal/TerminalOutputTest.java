package io.sampo.node.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.cli.admin.Progress;
import io.sampo.node.cli.admin.VirtualTicker;
import java.io.BufferedReader;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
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

  @Test
  void aLogGetsTheRateAndTheTimeLeftWithEachNewSummary() {
    var text = new StringWriter();
    var writer = new PrintWriter(text);
    var terminal = new Terminal(new BufferedReader(Reader.nullReader()), writer, writer, false, 0);
    var ticker = new VirtualTicker();
    try (var display = new ProgressDisplay(terminal, ticker)) {
      for (long done : List.of(50_000, 51_000, 60_000)) {
        display.show(Progress.percent(done, 100_000, "%d%% of %,d"));
        ticker.sleep(Duration.ofSeconds(10));
      }
    }
    assertThat(text.toString().lines())
        .containsExactly("50% of 100,000", "60% of 100,000 (500/s, 1:20 left)");
  }
}
