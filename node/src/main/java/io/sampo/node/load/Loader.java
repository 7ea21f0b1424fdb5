package io.sampo.node.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import io.sampo.node.admin.AdminException;
import io.sampo.node.admin.Poller;
import io.sampo.node.admin.Progress;
import io.sampo.node.admin.RestClient;
import io.sampo.node.admin.Ticker;
import io.sampo.node.importer.CollectionDefinition;
import io.sampo.node.rows.DataException;
import io.sampo.node.rows.Input;
import io.sampo.node.rows.JsonValues;
import io.sampo.node.rows.Row;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One load: it plans and checks without changing anything, and then uploads from the last
 * checkpoint.
 */
public final class Loader {
  /**
   * The rows that are converted before the first write, so that a general mistake changes nothing.
   */
  public static final long CHECKED_ROWS = 10_000;

  private static final int SAMPLE_POINTS = 3;
  private static final int MAX_BATCH_ROWS = 1000;

  /** A model on a CPU embeds several such batches within the default timeout of a request. */
  private static final int MAX_MODEL_BATCH_ROWS = 32;

  private static final int PROGRESS_STEPS = 20;
  private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(2);

  /** The server, the clock and the receiver of warnings. */
  public record Context(
      RestClient client, Poller poller, Ticker ticker, Consumer<String> warnings) {}

  /**
   * The options that do not affect which points result.
   *
   * @param restart ignores the checkpoint
   */
  public record Settings(boolean dryRun, boolean restart, int parallel, @Nullable Path rejects) {}

  private final Input input;
  private final LoadOptions options;
  private final Settings settings;
  private final Context context;
  private final LoadTarget target;
  private final LoadPlan plan;
  private final PointMapper mapper;
  private final Checkpoint start;
  private final Optional<Checkpoint> stored;

  private Checkpoint reached;
  private long savedNanos;
  private boolean saved;
  private boolean maySave = true;

  /** Surveys the input and makes the plan. */
  public Loader(Input input, LoadOptions options, Settings settings, Context context)
      throws DataException, AdminException, InterruptedException {
    this.input = input;
    this.options = options;
    this.settings = settings;
    this.context = context;
    target =
        new LoadTarget(
            context.client(),
            context.poller(),
            options.collection(),
            settings.dryRun(),
            context.warnings());
    var survey = Survey.of(input, settings.rejects() != null, context.poller());
    plan = new LoadPlanner(survey, options, target, context.warnings()).plan();
    mapper = new PointMapper(plan);
    start = Checkpoint.start(input.identity() + options);
    stored = plan.present().flatMap(start::findIn);
    reached = stored.filter(_ -> !settings.restart()).orElse(start);
  }

  /**
   * Converts up to {@code maxRows} rows without sending them. A bad row is an error unless rejects
   * are collected.
   */
  public LoadPreview check(long maxRows) throws DataException, AdminException {
    var sample = new ArrayList<JsonNode>();

    long rejected = 0;
    try (var cursor = input.read()) {
      long position = 0;
      for (var row = cursor.next(); row != null && position < maxRows; row = cursor.next()) {
        try {
          var point = mapper.map(row, position++);
          if (sample.size() < SAMPLE_POINTS) {
            sample.add(toTree(point));
          }
        } catch (PointMapper.BadRowException e) {
          if (settings.rejects() == null) {
            throw e.row().error();
          } else if (++rejected == Math.min(maxRows, plan.survey().rows())) {
            throw new DataException(
                e.row().error().getMessage(),
                "None of the first " + rejected + " rows can be loaded. Check the options.");
          }
        }
        context.poller().checkTimeout();
      }
    }
    return new LoadPreview(
        options.collection(),
        plan.present().isEmpty(),
        plan.survey().rows(),
        rejected,
        plan.describe(),
        sample);
  }

  private static JsonNode toTree(LoadPoint point) {
    try {
      return new ObjectMapper().readTree(JsonValues.toBytes(point.json()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns true if row numbers would become the ids in a collection that another input has filled.
   */
  public boolean mayOverwrite() {
    return plan.idColumn() == null
        && options.firstId() == null
        && stored.isEmpty()
        && plan.present().filter(collection -> collection.points() > 0).isPresent();
  }

  public LoadReport run() throws DataException, AdminException, InterruptedException {
    long resumedAt = reached.rows();
    if (resumedAt > 0) {
      context
          .poller()
          .report(
              Progress.indeterminate(
                  String.format(Locale.ROOT, "Resuming after row %,d", resumedAt)));
    }
    try (var rejects =
        settings.rejects() == null
            ? null
            : new RejectsFile(settings.rejects(), reached.rejectsBytes())) {
      var collection = target.prepare(plan);
      savedNanos = context.ticker().nanoTime();
      if (plan.idColumn() == null || stored.isPresent()) {
        save(reached.toJson());
      }
      try (var uploader =
          new Uploader(
              target,
              collection.shardKeys().keySet(),
              settings.parallel(),
              batchRows(collection),
              rejects != null,
              (rows, rejected) -> advance(rows, rejected, rejects))) {
        upload(uploader, resumedAt);
      } catch (DataException e) {
        save(reached.toJson());
        throw new DataException(
            e.getMessage(),
            String.format(
                Locale.ROOT, "%s The first %,d rows are done.", e.hint(), reached.rows()));
      }
    }
    // Numbered rows leave the hash of their input, by which mayOverwrite recognizes a repetition.
    if (saved) {
      save(plan.idColumn() == null ? start.toJson() : NullNode.getInstance());
    }
    long loaded = reached.rows() - reached.rejected();
    if (plan.idColumn() != null
        && plan.present().filter(collection -> collection.points() > 0).isEmpty()) {
      long repeated = loaded - target.count().orElse(loaded);
      if (repeated > 0 && plan.shardKeyColumn() == null && plan.survey().export().isEmpty()) {
        context
            .warnings()
            .accept(
                String.format(
                    Locale.ROOT,
                    "%,d of the rows replaced an earlier row with the same '%s'; --first-id 0 numbers the rows instead",
                    repeated,
                    plan.idColumn()));
      }
    }
    return new LoadReport(
        options.collection(), plan.present().isEmpty(), loaded, reached.rejected(), resumedAt);
  }

  private int batchRows(CollectionDefinition collection) {
    int usual =
        plan.text().filter(LoadPlan.Text::needsModel).isPresent()
            ? MAX_MODEL_BATCH_ROWS
            : MAX_BATCH_ROWS;
    return Math.clamp(collection.strictLimit("upsert_max_batchsize").asLong(usual), 1, usual);
  }

  private void upload(Uploader uploader, long skipped)
      throws DataException, AdminException, InterruptedException {
    long incomplete = 0;
    var firstIncomplete = "";
    try (var cursor = input.read()) {
      long position = 0;
      for (var row = cursor.next(); row != null; row = cursor.next(), position++) {
        if (position < skipped) {
          continue;
        }
        try {
          var point = mapper.map(row, position);
          if (!point.complete() && incomplete++ == 0) {
            firstIncomplete = row.location();
          }
          uploader.add(point);
        } catch (PointMapper.BadRowException e) {
          if (settings.rejects() == null) {
            uploader.flush();
            throw e.row().error();
          }
          uploader.reject(e.row());
        }
      }
    }
    uploader.flush();
    if (incomplete > 0 && !plan.survey().points()) {
      context
          .warnings()
          .accept(
              String.format(
                  Locale.ROOT,
                  "%,d of the points lack a vector, because a cell is empty (first in %s)",
                  incomplete,
                  firstIncomplete));
    }
  }

  private void advance(int rows, List<Row> rejected, @Nullable RejectsFile rejects)
      throws DataException, InterruptedException {
    for (var row : rejected) {
      Objects.requireNonNull(rejects).add(row);
    }
    reached =
        new Checkpoint(
            reached.input(),
            reached.rows() + rows,
            reached.rejected() + rejected.size(),
            rejects == null ? reached.rejectsBytes() : rejects.size());
    long total = Math.max(plan.survey().rows(), reached.rows());
    int step = (int) (PROGRESS_STEPS * reached.rows() / total);
    if (reached.rows() < total) {
      context
          .poller()
          .report(
              new Progress(
                  step,
                  PROGRESS_STEPS,
                  String.format(
                      Locale.ROOT, "Loaded %d%% of %,d rows", 100 * step / PROGRESS_STEPS, total)));
      if (context.ticker().nanoTime() - savedNanos >= CHECKPOINT_INTERVAL.toNanos()) {
        save(reached.toJson());
      }
    }
  }

  /** Stores the checkpoint. A failure costs only time, since a row can be written twice. */
  private void save(JsonNode checkpoint) throws InterruptedException {
    try {
      if (maySave) {
        saved = true;
        target.putMetadata(Checkpoint.METADATA_KEY, checkpoint);
      }
    } catch (AdminException e) {
      maySave = e.kind().isTransient();
      context
          .warnings()
          .accept("cannot store the progress in the collection's metadata: " + e.getMessage());
    }
    savedNanos = context.ticker().nanoTime();
  }
}
