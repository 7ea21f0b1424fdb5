package io.sampo.node.config;

import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.ConfigType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Renders the configuration reference from the key registry and the sample file's comments. */
final class ConfigReference {
  private final List<ConfigKey<?>> effective = new ArrayList<>();
  private final List<ConfigKey<?>> ignored = IgnoredKeys.KEYS.keys();

  /** The comment above each key that has a value in the sample file, in file order. */
  private final Map<String, String> descriptions = new LinkedHashMap<>();

  private final Map<String, String> sectionDescriptions = new LinkedHashMap<>();

  ConfigReference(Path sample) throws IOException {
    ConfigKeyRegistry.all().forEach(effective::add);
    effective.removeAll(ignored);
    var lines = Files.readAllLines(sample);
    for (var entry : YamlFile.read(sample, sample.toString()).entries()) {
      int line = Integer.parseInt(entry.origin().replaceFirst(".*:", "")) - 1;
      if (entry.value() instanceof ConfigEntry.RawValue.Section) {
        // The parser locates a section at its first key, below that key's comment.
        int header = line - commentAbove(lines, line).size() - 1;
        sectionDescriptions.put(entry.path(), String.join("\n", commentAbove(lines, header)));
      } else {
        descriptions.put(entry.path(), String.join(" ", commentAbove(lines, line)));
      }
    }
  }

  /** Returns the implemented keys that the sample file omits or leaves without a comment. */
  List<String> undescribedKeys() {
    var missing = new ArrayList<>(effective);
    descriptions.forEach((path, description) -> {
      if (!description.isEmpty()) {
        missing.removeAll(keysAt(path));
      }
    });
    return missing.stream().map(ConfigKey::path).toList();
  }

  String markdown() {
    var tables = new LinkedHashMap<String, StringBuilder>();
    descriptions.forEach((path, description) -> {
      if (ConfigKeyRegistry.isSection(path)) {
        tables.put(path, collapsedSection(path, description));
      } else {
        var section = path.substring(0, Math.max(0, path.lastIndexOf('.')));
        tables.computeIfAbsent(section, this::tableHeader).append(row(path, description));
      }
    });
    var page = new StringBuilder();
    tables.forEach((section, table) ->
        page.append("\n## ")
            .append(section.isEmpty() ? "Top level" : code(section))
            .append("\n\n")
            .append(table));
    page.append("\n## Ignored settings\n\n")
        .append("These Qdrant settings are accepted and have no effect.\n\n");
    ignored.forEach(key -> page.append("- ").append(code(key.path())).append('\n'));
    return page.toString();
  }

  private StringBuilder tableHeader(String section) {
    var description = sectionDescriptions.getOrDefault(section, "");
    return new StringBuilder(description.isEmpty() ? "" : description + "\n\n")
        .append("| Key | Values | Default | Description |\n|---|---|---|---|\n");
  }

  private static String row(String path, String description) {
    var key = ConfigKeyRegistry.find(path).orElseThrow();
    return "| %s | %s | %s | %s |\n"
        .formatted(
            code(path.substring(path.lastIndexOf('.') + 1)),
            values(key.type()),
            key.builtIn() == null ? "unset" : code(key.builtIn()),
            description);
  }

  /** Renders a section that the sample file sets to null and describes as a whole. */
  private StringBuilder collapsedSection(String path, String description) {
    var table = new StringBuilder(description).append("\n\n| Key | Values |\n|---|---|\n");
    for (var key : keysAt(path)) {
      var name = key.path().substring(path.length() + 1);
      table.append("| %s | %s |\n".formatted(code(name), values(key.type())));
    }
    return table;
  }

  private List<ConfigKey<?>> keysAt(String path) {
    return effective.stream().filter(key -> (key.path() + '.').startsWith(path + '.')).toList();
  }

  private static List<String> commentAbove(List<String> lines, int index) {
    var comment = new ArrayDeque<String>();
    for (int i = index - 1; i >= 0 && lines.get(i).strip().startsWith("#"); i--) {
      comment.addFirst(lines.get(i).strip().substring(1).strip());
    }
    return List.copyOf(comment);
  }

  private static String values(ConfigType<?> type) {
    return switch (type.shape()) {
      case WORD -> words(type.rule());
      case TEXT -> "string";
      case LIST -> "list of strings";
      case OPTIONS -> "section or JSON object";
      case TREE -> "section";
    };
  }

  /** Shortens the rule of a flag, a choice or a number. */
  private static String words(String rule) {
    var choice = "must be one of ";
    if (rule.startsWith(choice)) {
      return code(rule.substring(choice.length()).replace(", ", "`, `"));
    }
    return rule.replace("must be true or false", "boolean")
        .replaceFirst("must be an integer of at least (.*)", "$1 or more")
        .replaceFirst("must be (an integer|a number) from ", "")
        .replace("to " + Double.MAX_VALUE, "or more");
  }

  private static String code(Object text) {
    return "`" + text + "`";
  }
}
