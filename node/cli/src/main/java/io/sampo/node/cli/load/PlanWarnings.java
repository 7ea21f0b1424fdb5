package io.sampo.node.cli.load;

import io.sampo.node.cli.importer.CollectionConfigRequestBuilder;
import io.sampo.node.cli.rows.ColumnShape;
import io.sampo.node.cli.rows.PandasIndex;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Warns of the defaults in a plan that may surprise, and of the options that it does not use. */
record PlanWarnings(LoadPlan plan, LoadOptions options, Consumer<String> warnings) {
  /**
   * Column names other than {@code id} that suggest ids. The last two are what a data frame's
   * unnamed index is called in a CSV file.
   */
  private static final List<String> ID_COLUMNS =
      List.of("uuid", "pk", PandasIndex.UNNAMED, "column_1", "Unnamed: 0");

  /**
   * Reports all warnings.
   *
   * @param typed the columns of {@code --type}
   * @param defined the vectors that the collection has, or was exported with
   */
  void report(List<String> typed, Set<String> defined, boolean addsModel) {
    warnOfDefaults();
    warnOfUnusedTypes(typed);
    warnOfUnusedOptions(defined, addsModel);
  }

  private void warnOfDefaults() {
    var survey = plan.survey();
    if (plan.filledVectors().isEmpty()
        && plan.presentVectors().isEmpty()
        && survey.export().isEmpty()
        && !plan.merge()) {
      warnings.accept(
          "the points get no vectors; --text COLUMN makes a text searchable, and --vector COLUMN names a column of vectors");
    }
    if (plan.idColumn() == null && options.firstId() == null) {
      Stream.concat(survey.index().map(PandasIndex::name).stream(), ID_COLUMNS.stream())
          .filter(
              column -> survey.columns().containsKey(column) && !plan.skipped().contains(column))
          .findFirst()
          .map(column -> "--id '" + column + "' takes the ids from that column")
          .or(() ->
              survey
                  .index()
                  .filter(index -> index.isRange() && !index.addsColumn())
                  .map(index ->
                      "the table's index starts at %s in steps of %s; --first-id sets the first id"
                          .formatted(index.start(), index.step())))
          .ifPresent(advice -> warnings.accept("the rows are numbered from 0, but " + advice));
    }
    if (plan.present().isEmpty()) {
      var none = LoadPlanner.emptyConfig();
      CollectionConfigRequestBuilder.uncopiedSettings(plan.collection(), none).forEach(warnings);
    }
  }

  private void warnOfUnusedTypes(List<String> typed) {
    var skipped = plan.skipped();
    var vectors = plan.vectors().keySet();
    for (var column : typed) {
      if (vectors.contains(column) || skipped.contains(column)) {
        warnUnused("--type '" + column + "'", "the column is no part of the payload");
      }
    }
    skipped.stream()
        .filter(vectors::contains)
        .forEach(column -> warnUnused("--skip '" + column + "'", "--vector names the column"));
  }

  private void warnOfUnusedOptions(Set<String> defined, boolean addsModel) {
    boolean addsDense =
        ColumnShape.ofCollection(plan.collection().config()).entrySet().stream()
            .anyMatch(vector ->
                !defined.contains(vector.getKey())
                    && !vector.getValue().equals(ColumnShape.SPARSE));
    if (options.distance() != null && !addsDense) {
      warnUnused(
          "--distance",
          plan.present().isPresent()
              ? "the collection exists"
              : "the load defines no dense vector");
    }
    if (options.dimensions() != null && !addsModel) {
      warnUnused("--dimensions", "the load adds no model");
    }
    if (!options.texts().isEmpty() && plan.texts().stream().allMatch(LoadPlan.Text::isExported)) {
      warnUnused("--text", "the export has its vectors already");
    }
    if (options.decimal() != null
        && options.types().isEmpty()
        && plan.survey().columns().values().stream().allMatch(column -> column.delimiter() == 0)) {
      warnUnused("--decimal", "no file is read as CSV");
    }
  }

  private void warnUnused(String option, String cause) {
    warnings.accept(option + " has no effect, because " + cause);
  }
}
