package io.sampo.node.cli.options;

import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.load.LoadOptions;
import io.sampo.node.cli.load.NumberStyle;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code sampo load} that override how columns become points. */
public final class MappingOptions {

  @Option(
      names = "--text",
      paramLabel = "COLUMN",
      description = "Make this column searchable with 'sampo search'. Repeat it for several.")
  private List<String> texts = new ArrayList<>();

  @Option(
      names = "--model",
      paramLabel = "NAME",
      converter = NonEmptyNameConverter.class,
      description =
          "The embedding model for --text, or 'none'. Default: the server's, if it has one")
  private @Nullable String model;

  @Option(
      names = "--dimensions",
      paramLabel = "N",
      description = "The size of the model's vectors, if the server cannot tell.")
  private @Nullable Integer dimensions;

  @Option(
      names = "--language",
      paramLabel = "NAME",
      description = "The language of --text for BM25. Default: english")
  private @Nullable String language;

  @Option(
      names = "--id",
      paramLabel = "COLUMN",
      description = "Default: that of the last --id, else the column 'id', else row numbers")
  private @Nullable String id;

  @Option(
      names = "--first-id",
      paramLabel = "N",
      description = "Number the rows from N, in place of an id column.")
  private @Nullable Long firstId;

  @Option(
      names = "--vector",
      paramLabel = "[NAME=]COLUMN",
      description = "A column of vectors. Repeat it for several.")
  private List<String> vectors = new ArrayList<>();

  @Option(
      names = "--distance",
      paramLabel = "NAME",
      description = "Cosine, Dot, Euclid or Manhattan. Default: Cosine")
  private @Nullable String distance;

  @Option(
      names = "--shard-key",
      paramLabel = "COLUMN",
      description = "The column of shard keys. Missing keys are created.")
  private @Nullable String shardKey;

  @Option(
      names = "--type",
      paramLabel = "COLUMN=TYPE",
      description = "text, integer, float, boolean, json, date or date:PATTERN.")
  private List<String> types = new ArrayList<>();

  @Option(
      names = "--decimal",
      paramLabel = "MARK",
      description = "The decimal mark of numbers: point or comma.")
  private @Nullable NumberStyle decimal;

  @Option(names = "--skip", paramLabel = "COLUMN", description = "Leave this column out.")
  private List<String> skip = new ArrayList<>();

  @Option(
      names = "--index",
      paramLabel = "COLUMN[=TYPE]",
      description = "Create a payload index for this column.")
  private List<String> indexes = new ArrayList<>();

  public LoadOptions parse(String collection, boolean merge) {
    if (id != null && firstId != null) {
      throw CommandFailure.usage(
          "--id and --first-id exclude each other", "--first-id is for rows without ids.");
    }
    if ((firstId != null && firstId < 0) || (dimensions != null && dimensions < 1)) {
      throw CommandFailure.usage(
          "--first-id cannot be negative, and --dimensions must be positive",
          "Run 'sampo load --help'.");
    }
    if (texts.isEmpty() && (model != null || language != null || dimensions != null)) {
      throw CommandFailure.usage(
          "--model, --language and --dimensions need --text",
          "Name the column to embed with --text COLUMN.");
    }
    return new LoadOptions(
        collection,
        id,
        firstId,
        vectors,
        DistanceNames.parse(distance).orElse(null),
        shardKey,
        texts,
        model,
        dimensions,
        language,
        types,
        decimal,
        skip,
        indexes,
        merge);
  }
}
