package io.sampo.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.admin.PayloadKey;
import io.sampo.node.cli.terminal.Table;
import io.sampo.node.cli.terminal.TerminalTextFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Formats the hits of a search, with as many payload keys as fit beside the text. */
final class HitTable {
  private static final int DEFAULT_WIDTH = 120;
  private static final int MIN_TEXT_WIDTH = 60;
  private static final int MAX_FIELD_WIDTH = 30;
  private static final int GAP = 2;

  private HitTable() {}

  /**
   * Returns the lines of the table.
   *
   * @param chosen the keys to show in full, or empty to choose them
   * @param terminalWidth 0 if it is unknown
   */
  static List<String> lines(
      JsonNode hits, MatchedText text, List<String> chosen, int terminalWidth) {
    var textKey = chosen.isEmpty() ? String.join(", ", text.names()) : "";
    var scores =
        hits.valueStream()
            .map(hit -> String.format(Locale.ROOT, "%.4f", hit.path("score").asDouble()))
            .toList();
    var ids = hits.valueStream().map(hit -> hit.path("id").asText()).toList();
    var widths = new LinkedHashMap<String, Integer>();
    chosen.forEach(key -> widths.put(key, Integer.MAX_VALUE));
    if (chosen.isEmpty()) {
      int room =
          (terminalWidth == 0 ? DEFAULT_WIDTH : terminalWidth)
              - width("SCORE", scores)
              - width("ID", ids)
              - 2 * GAP;
      int textWidth =
          textKey.isEmpty()
              ? 0
              : Math.min(
                  MIN_TEXT_WIDTH, width(textKey, hits.valueStream().map(text::whole).toList()));
      room -= textWidth;
      if (!textKey.isEmpty()) {
        widths.put(textKey, textWidth);
      }
      for (var key :
          hits.valueStream()
              .flatMap(hit -> hit.path("payload").propertyStream())
              .map(Map.Entry::getKey)
              .distinct()
              .toList()) {
        int width =
            Math.max(
                width(key, List.of()), Math.min(MAX_FIELD_WIDTH, width(key, cells(hits, key))));
        if (!text.names().contains(key) && width + GAP <= room) {
          widths.put(key, width);
          room -= width + GAP;
        }
      }
      int spare = Math.max(0, room);
      widths.computeIfPresent(textKey, (_, width) -> width + spare);
    }
    var headers =
        widths.keySet().stream()
            .map(key -> TerminalTextFormatter.escape(key.toUpperCase(Locale.ROOT)));
    var table =
        new Table(Stream.concat(Stream.of("SCORE", "ID"), headers).toArray(String[]::new))
            .alignRight("SCORE");
    for (int i = 0; i < hits.size(); i++) {
      var hit = hits.get(i);
      var row = new ArrayList<>(List.of(scores.get(i), ids.get(i)));
      widths.forEach((key, width) ->
          row.add(
              key.equals(textKey)
                  ? text.excerpt(hit, width)
                  : TerminalTextFormatter.shorten(cell(find(hit, key)), width)));
      table.add(row.toArray());
    }
    return table.lines();
  }

  private static List<String> cells(JsonNode hits, String key) {
    return hits.valueStream().map(hit -> cell(find(hit, key))).toList();
  }

  /** Returns the value of a top-level key, or else of the nested key that has this path. */
  static JsonNode find(JsonNode hit, String key) {
    var payload = hit.path("payload");
    return payload.has(key) ? payload.path(key) : PayloadKey.parse(key).find(payload);
  }

  static String cell(JsonNode value) {
    return TerminalTextFormatter.escape(
        (value.isContainerNode() ? value.toString() : value.asText("")).replaceAll("\\s+", " "));
  }

  private static int width(String header, List<String> cells) {
    return Stream.concat(Stream.of(TerminalTextFormatter.escape(header)), cells.stream())
        .mapToInt(TerminalTextFormatter::width)
        .max()
        .orElse(0);
  }
}
