package io.sampo.node.config;

import io.sampo.node.config.ConfigEntry.RawValue;
import io.sampo.storage.payload.Utf8;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * Parses a YAML file into entries with line numbers. Keys are case-insensitive. The schema only
 * finds nulls and merge keys: each setting parses its own text, so {@code api_key: 0x10} is a text.
 */
final class YamlFile {
  private final String name;
  private final List<ConfigEntry> entries = new ArrayList<>();
  private final List<String> faults = new ArrayList<>();

  private YamlFile(String name) {
    this.name = name;
  }

  /** Reads an existing YAML file. {@code name} identifies the file in error messages. */
  static ConfigLayer read(Path file, String name) {
    var yaml = new YamlFile(name);
    try {
      var text = Utf8.of(Files.readAllBytes(file));
      var broken = Utf8.brokenLine(text);
      if (broken.isPresent()) {
        yaml.faults.add(
            "%s:%d: the file is not UTF-8; save it as UTF-8".formatted(name, broken.getAsInt()));
        return new ConfigLayer(List.of(), yaml.faults);
      }
      var settings = LoadSettings.builder().setLabel(name).setSchema(new CoreSchema()).build();
      new Compose(settings)
          .composeString(new String(text, StandardCharsets.UTF_8))
          .ifPresent(root -> yaml.value("", root));
    } catch (MarkedYamlEngineException e) {
      var place = e.getProblemMark().or(e::getContextMark).map(YamlFile::line);
      yaml.faults.add(name + place.map(line -> ":" + line).orElse("") + ": " + e.getProblem());
    } catch (YamlEngineException e) {
      yaml.faults.add(name + ": " + e.getMessage());
    } catch (IOException e) {
      yaml.faults.add(name + " cannot be read: " + reason(e));
    }
    return new ConfigLayer(yaml.entries, yaml.faults);
  }

  private static String reason(IOException e) {
    return e instanceof AccessDeniedException ? "access is denied" : String.valueOf(e.getMessage());
  }

  private void value(String path, Node node) {
    switch (node) {
      case MappingNode mapping when mapping.isRecursive() ->
          faults.add(origin(node) + ": a section contains itself");
      case MappingNode mapping -> {
        if (!path.isEmpty()) {
          add(path, new RawValue.Section(), node);
        }
        var seen = new HashSet<String>();
        for (var tuple : mapping.getValue()) {
          if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
            faults.add(origin(tuple.getKeyNode()) + ": a key must be a word");
            continue;
          }
          var word = key.getValue().toLowerCase(Locale.ROOT);
          var below = path.isEmpty() ? word : path + '.' + word;
          if (!seen.add(word)) {
            faults.add(origin(key) + ": " + below + " is written twice");
          }
          value(below, tuple.getValueNode());
        }
      }
      case ScalarNode scalar when scalar.getTag().equals(Tag.NULL) ->
          add(path, new RawValue.Null(scalar.getValue()), node);
      case ScalarNode scalar -> add(path, new RawValue.Scalar(scalar.getValue()), node);
      case SequenceNode list -> add(path, new RawValue.Sequence(scalars(list)), node);
      default -> throw new IllegalStateException("no YAML value: " + node.getNodeType());
    }
  }

  private static Optional<List<String>> scalars(SequenceNode list) {
    return list.getValue().stream().allMatch(ScalarNode.class::isInstance)
        ? Optional.of(
            list.getValue().stream()
                .filter(item -> !item.getTag().equals(Tag.NULL))
                .map(item -> ((ScalarNode) item).getValue())
                .toList())
        : Optional.empty();
  }

  private void add(String path, RawValue value, Node node) {
    if (!path.isEmpty()) {
      entries.add(new ConfigEntry(path, value, origin(node)));
    } else if (!(value instanceof RawValue.Null)) {
      faults.add(origin(node) + ": the file must hold keys and values");
    }
  }

  private String origin(Node node) {
    return name + ":" + node.getStartMark().map(YamlFile::line).orElse(1);
  }

  private static int line(Mark mark) {
    return mark.getLine() + 1;
  }

  /** Finds the file as given or with {@code .yaml} or {@code .yml} appended, as Qdrant does. */
  static Optional<Path> find(Path file) {
    for (var ending : List.of("", ".yaml", ".yml")) {
      var candidate = file.resolveSibling(file.getFileName() + ending);
      // In doubt the file is read, which reports the error, so that no setting is left out.
      if (!Files.notExists(candidate) && !Files.isDirectory(candidate)) {
        return Optional.of(candidate);
      }
    }
    return Optional.empty();
  }
}
