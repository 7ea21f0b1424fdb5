package io.sampo.node.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.Progress;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.rows.Input;
import io.sampo.node.cli.rows.JsonValues;
import io.sampo.node.cli.rows.Row;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.model.PointId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code sampo load}. The constructor surveys the input and makes the plan, and {@link
 * #check} converts the first rows. Neither changes anything. {@link #run} then uploads the rows
 * that differ from the stored points, which is also how an interrupted load resumes.
 */
public final class Loader {
  /**
   * The number of rows that are converted before the first write, so that a mistake in the options
   * is reported before anything changes.
   */
  private static final long CHECKED_ROWS = 10_000;

  private static final int SAMPLE_POINTS = 3;
  private static final int MAX_BATCH_ROWS = 1000;

  /** The most rows in a batch that is compared first, and may then need a model for each. */
  private static final int MAX_COMPARED_MODEL_ROWS = 256;

  /**
   * The options that do not affect how a row becomes a point.
   *
   * @param limit the number of leading rows to load
   * @param prune null to delete no points
   */
  public record Settings(
      boolean dryRun,
      int parallel,
      @Nullable Path rejects,
      long limit,
      Pruner.@Nullable Scope prune,
      Path temporaryFolder) {}

  private final Input input;
  private final LoadOptions options;
  private final Settings settings;
  private final Poller poller;
  private final Consumer<String> warnings;
  private final LoadTarget target;
  private final LoadPlan plan;
  private final PointMapper mapper;
  private final IdRecord recorded;

  /** The number of rows to load. */
  private final long total;

  /** True if only the first rows are loaded. */
  private final boolean isTrial;

  private final @Nullable Pruner pruner;
  private long doneRows;
  private long rejectedRows;

  /** Surveys the input and makes the plan. */
  public Loader(
      Input input,
      LoadOptions options,
      Settings settings,
      RestClient client,
      Poller poller,
      Consumer<String> warnings) {
    this.input = input;
    this.options = options;
    this.settings = settings;
    this.poller = poller;
    this.warnings = warnings;
    target = new LoadTarget(client, poller, options.collection(), settings.dryRun(), warnings);
    var survey =
        new Surveyor(
                input,
                SurveyFocus.of(options, target.find()),
                settings.rejects() == null ? settings.limit() : 0,
                poller)
            .run(warnings);
    plan = LoadPlanner.plan(survey, options, target, warnings);
    mapper = new PointMapper(plan);
    pruner =
        settings.prune() == null
            ? null
            : new Pruner(plan, settings.prune(), target.client(), warnings);
    total = Math.min(survey.rows(), settings.limit());
    isTrial = total < survey.rows();
    recorded = IdRecord.of(plan.present());
    requireRecordedIds();
  }

  /**
   * Refuses an input that lacks the recorded column of ids. One with other ids may still add or
   * correct points, but must not prune the rest.
   */
  private void requireRecordedIds() {
    var missing = recorded.column().filter(column -> plan.survey().find(column).isEmpty());
    boolean isChosen = options.id() != null || options.firstId() != null;
    boolean isSafe = plan.idColumn() != null && (pruner == null || plan.survey().points());
    if (missing.isPresent() && !isChosen && !isSafe) {
      throw CommandFailure.usage(
          "The collection has its ids from the column '%s', which the input lacks"
              .formatted(missing.get()),
          "Name another with --id COLUMN, or number the rows with --first-id N.");
    }
  }

  /** Rejects a prune with default row numbers as ids, unless the stored points are numbered. */
  private void requireNumberedPoints() {
    if (!numbersByDefault() || prunedIds().isEmpty()) {
      return;
    }
    var first = List.of(PointId.num(0));
    if (!recorded.hasNumberedRows()
        || target.client().lookUp(NullNode.getInstance(), first, false, false).isEmpty()) {
      throw CommandFailure.usage(
          "The rows would be numbered from 0, unlike the points that --prune would then delete",
          "Name their ids with --id COLUMN, or pass --first-id N, which may be 0.");
    }
  }

  private boolean numbersByDefault() {
    return plan.idColumn() == null && options.firstId() == null;
  }

  /**
   * Converts the first rows without sending them. A bad row is an error unless rejects are
   * collected. A dry run converts all rows, and compares them with the stored points. A load that
   * prunes converts all rows too, and lists the other points.
   */
  public LoadPreview check() {
    long maxRows = settings.dryRun() || pruner != null ? total : Math.min(total, CHECKED_ROWS);
    var present = plan.present().orElse(plan.collection());
    var updater = new PointUpdater(plan, mapper, target, present, true);
    var sample = new ArrayList<JsonNode>();
    var dropped = new DroppedKeys(plan);
    var repeatedRows = settings.dryRun() ? findRepeatedRows() : new RepeatedRows(0);
    long rejected = 0;
    try (var cursor = input.read();
        var comparison = newUploader(updater, repeatedRows, List.of(), present, (_, _) -> {});
        var repeats = new RepeatCounter(settings.temporaryFolder(), warnings)) {
      for (long position = 0; position < maxRows; position++) {
        try {
          var point = mapper.map(next(cursor), position);
          dropped.add(point.payload());
          if (pruner != null) {
            pruner.add(point);
          }
          if (settings.dryRun()) {
            count(point, repeats);
            if (plan.hasPoints()
                && (point.shardKey().isNull()
                    || present.shardKeys().containsKey(point.shardKey()))) {
              comparison.add(point, position);
            }
          }
          if (sample.size() < SAMPLE_POINTS) {
            sample.add(toTree(point));
          }
        } catch (PointMapper.BadRowException e) {
          if (settings.rejects() == null) {
            throw e.row().error();
          } else if (++rejected == maxRows) {
            throw CommandFailure.usage(
                e.row().error().getMessage(),
                "None of the first " + rejected + " rows can be loaded. Check the options.");
          }
        }
        poller.checkTimeout();
      }
      comparison.flush();
      dropped.report(warnings);
      if (pruner != null && rejected == 0) {
        pruner.list();
        requireNumberedPoints();
      }
      return new LoadPreview(
          options.collection(),
          plan.present().isEmpty(),
          total,
          rejected,
          reportRepeats(repeats),
          updater.counts(total - rejected, prunedIds().size()),
          plan.describe(),
          sample);
    }
  }

  /** Reads the ids of all rows, if there are stored points to compare the rows with. */
  private RepeatedRows findRepeatedRows() {
    var column = plan.idColumn();
    if (column == null || !plan.hasPoints()) {
      return new RepeatedRows(0);
    }
    var repeated = new RepeatedRows(total);
    try (var cursor = input.read()) {
      for (long position = 0; position < total; position++) {
        var id = mapper.hashId(next(cursor), column);
        if (id.isPresent()) {
          repeated.note(id.getAsLong(), position);
        }
        poller.checkTimeout();
      }
    }
    return repeated;
  }

  /**
   * Returns the next row. The survey has counted it, so its absence means that the input has
   * changed.
   */
  private static Row next(Input.Cursor cursor) {
    var row = cursor.next();
    if (row == null) {
      throw changedInput();
    }
    return row;
  }

  private static CommandFailure changedInput() {
    return CommandFailure.usage(
        "The rows changed while the input was read",
        "Wait until its files are complete, and run the command again.");
  }

  private void count(LoadPoint point, RepeatCounter repeats) {
    if (plan.idColumn() != null) {
      repeats.add(point.id(), point.shardKey());
    }
  }

  private long reportRepeats(RepeatCounter repeats) {
    long repeated = repeats.count();
    if (repeated > 0) {
      warn(
          repeated,
          "of the rows %s an earlier row with the same '%s'; --first-id 0 numbers the rows instead"
              .formatted(
                  settings.dryRun() ? "would replace" : plan.merge() ? "changed" : "replaced",
                  plan.idColumn()));
    }
    return repeated;
  }

  /** Warns with a count, followed by the text. */
  private void warn(long count, String text) {
    warnings.accept(String.format(Locale.ROOT, "%,d %s", count, text));
  }

  private static JsonNode toTree(LoadPoint point) {
    return Uncheck.get(() -> JsonMappers.PLAIN.readTree(JsonValues.toBytes(point.json())));
  }

  /**
   * Returns true if the load would use row numbers as ids in a collection that another input has
   * filled, and so may overwrite unrelated points.
   */
  public boolean mayOverwrite() {
    return numbersByDefault()
        && !recorded.hasNumbered(identity())
        && plan.present().filter(collection -> collection.points() > 0).isPresent();
  }

  private String identity() {
    return input.identity() + options.identity();
  }

  /** Returns the ids that {@link #check} has listed for deletion. */
  public List<Object> prunedIds() {
    return pruner == null ? List.of() : pruner.listed();
  }

  public LoadReport run() {
    var repeatedRows = findRepeatedRows();
    PointUpdater updater;
    long repeated;
    try (var rejects = settings.rejects() == null ? null : new RejectsFile(settings.rejects());
        var repeats = new RepeatCounter(settings.temporaryFolder(), warnings)) {
      var collection = target.prepare(plan);
      updater = new PointUpdater(plan, mapper, target, collection, false);
      recordIds();
      try (var uploader =
          newUploader(
              updater,
              repeatedRows,
              plan.modelTexts(),
              collection,
              (written, rejected) -> {
                written.forEach(point -> count(point, repeats));
                advance(written.size() + rejected.size(), rejected, rejects);
              })) {
        upload(uploader);
      } catch (CommandFailure e) {
        throw CommandFailure.usage(
            e.getMessage(),
            String.format(Locale.ROOT, "%s So far, %,d rows are done.", e.hint(), doneRows));
      }
      repeated = reportRepeats(repeats);
    }
    long loaded = doneRows - rejectedRows;
    warnOfMissingVectors(updater, loaded - repeated);
    if (!isTrial && pruner == null) {
      new RemainingPoints(plan, target, warnings).report(doneRows - repeated);
    }
    return new LoadReport(
        options.collection(),
        plan.present().isEmpty(),
        doneRows,
        loaded - repeated,
        repeated,
        loaded,
        rejectedRows,
        0,
        updater.counts(loaded, prune()));
  }

  private long prune() {
    if (pruner == null || rejectedRows > 0) {
      return 0;
    }
    long removed = pruner.delete();
    long spared = prunedIds().size() - removed;
    if (spared > 0) {
      warn(spared, "of the points to prune were changed or deleted meanwhile, and are left alone");
    }
    return removed;
  }

  private void warnOfMissingVectors(PointUpdater updater, long written) {
    var kept = LoadPlan.withoutHashes(updater.keptVectors());
    if (!plan.merge() && !kept.isEmpty()) {
      warn(
          updater.updated(),
          "of the points keep %s that the input lacks; their payloads are replaced, which --merge avoids"
              .formatted(describe(kept)));
    }
    var absent = LoadPlan.withoutHashes(plan.presentVectors());
    absent.removeAll(plan.filledVectors());
    if (!absent.isEmpty() && written > updater.updated()) {
      warn(
          written - updater.updated(),
          "new points lack %s, for which the input has no column".formatted(describe(absent)));
    }
    for (var text : plan.texts()) {
      var without = Map.of("must_not", List.of(Map.of("has_vector", text.vector())));
      long lacking =
          plan.hasPoints() && !plan.presentVectors().contains(text.vector())
              ? target.client().tryCount(without).orElse(0)
              : 0;
      if (lacking > 0) {
        warn(
            lacking,
            "of the collection's points lack the new vector '%s'; load their rows too, or run 'sampo embed'"
                .formatted(text.vector()));
      }
    }
  }

  private static String describe(Set<String> vectors) {
    return vectors.stream()
        .map(name -> name.isEmpty() ? "the unnamed vector" : "the vector '" + name + "'")
        .collect(Collectors.joining(" and "));
  }

  private Uploader newUploader(
      PointUpdater updater,
      RepeatedRows repeatedRows,
      List<LoadPlan.Text> models,
      CollectionDefinition collection,
      Uploader.Listener listener) {
    int rows = models.isEmpty() ? MAX_BATCH_ROWS : PointUpdater.MAX_MODEL_ROWS;
    if (plan.hasPoints()) {
      // Larger batches make the comparison cheaper, but a small input must still fill all threads.
      long share = total / (4L * settings.parallel());
      rows = collection.lookupPoints(Math.max(rows, Math.clamp(share, 1, MAX_COMPARED_MODEL_ROWS)));
    }
    return new Uploader(
        target,
        updater,
        repeatedRows,
        models,
        collection.shardKeys().keySet(),
        settings.parallel(),
        collection.batchPoints(rows),
        settings.rejects() != null,
        listener);
  }

  private void upload(Uploader uploader) {
    var vectors = plan.filledVectors();
    long incomplete = 0;
    var firstIncomplete = "";
    try (var cursor = input.read()) {
      for (long position = 0; position < total; position++) {
        var row = next(cursor);
        try {
          var point = mapper.map(row, position);
          if (pruner != null && pruner.isUnexpected(point)) {
            throw changedInput();
          }
          if (!point.vectors().keySet().containsAll(vectors) && incomplete++ == 0) {
            firstIncomplete = row.location();
          }
          uploader.add(point, position);
        } catch (PointMapper.BadRowException e) {
          if (settings.rejects() == null) {
            uploader.flush();
            throw e.row().error();
          }
          uploader.reject(e.row());
        }
      }
      uploader.flush();
      if (!isTrial && cursor.next() != null) {
        throw changedInput();
      }
    }
    var survey = plan.survey();
    boolean onlyPoints = survey.export().isPresent() ? survey.onlyExports() : survey.points();
    if (incomplete > 0 && !onlyPoints && !plan.merge()) {
      warn(
          incomplete,
          "of the rows lack a vector, because a cell is empty (first in " + firstIncomplete + ")");
    }
  }

  private void advance(int rows, List<Row> rejected, @Nullable RejectsFile rejects) {
    for (var row : rejected) {
      Objects.requireNonNull(rejects).add(row);
    }
    doneRows += rows;
    rejectedRows += rejected.size();
    if (doneRows < total) {
      poller.report(Progress.percent(doneRows, total, "Loaded %d%% of %,d rows"));
    }
  }

  /**
   * Updates the {@link IdRecord}. A failure is only a warning, because a token for points can load
   * without it.
   */
  private void recordIds() {
    var changes = new HashMap<String, JsonNode>();
    var column = plan.idColumn();
    if (column == null) {
      if (!recorded.hasNumbered(identity()) || !recorded.hasNumberedRows()) {
        changes.put(IdRecord.NUMBERED_KEY, IdRecord.numbered(identity()));
      }
      if (pruner != null && recorded.column().isPresent()) {
        changes.put(IdRecord.COLUMN_KEY, NullNode.getInstance()); // its points are pruned
      }
    } else if (options.id() != null && recorded.column().filter(column::equals).isEmpty()) {
      changes.put(IdRecord.COLUMN_KEY, TextNode.valueOf(column));
    }
    try {
      if (!changes.isEmpty()) {
        target.client().putMetadata(changes);
      }
    } catch (AdminException e) {
      warnings.accept("cannot record where the ids come from: " + e.getMessage());
    }
  }
}
