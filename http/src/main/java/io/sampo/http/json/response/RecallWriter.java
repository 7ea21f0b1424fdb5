package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.upkeep.RecallReport;
import java.io.IOException;
import java.util.List;

/** Writes measured recall, as a report and as an issue. */
public final class RecallWriter {
  private RecallWriter() {}

  public static void write(List<RecallReport> reports, JsonGenerator out) throws IOException {
    JsonObjectWriter.object(
        out,
        all ->
            all.objects(
                "searches",
                reports,
                (report, fields) ->
                    fields
                        .field("vector", report.vector())
                        .field("filtered", report.filtered())
                        .field("recall", round(report.recall()))
                        .field("standard_error", round(report.standardError()))
                        .field("samples", report.samples())
                        .objects(
                            "beams",
                            report.beams(),
                            (beam, one) ->
                                one.field("max_limit", beam.maxLimit())
                                    .field("hnsw_ef", beam.hnswEf()))));
  }

  static void issue(RecallReport report, JsonObjectWriter members) throws IOException {
    var kind = report.filtered() ? "filtered" : "unfiltered";
    var vector = report.vector().isEmpty() ? "" : ", vector `" + report.vector() + "`,";
    var remedy =
        report.target() == 0
            ? "Set `sampo_recall` in the collection's metadata, or raise `hnsw_ef`"
            : "Send no `hnsw_ef`, so that `sampo_recall` applies. If no beam reaches it, rescore quantized vectors with more oversampling, or raise `m`";
    members
        .field("id", "LOW_RECALL/" + report.collection() + "/" + report.vector() + "/" + kind)
        .field(
            "description",
            "The %s searches of `%s`%s find %d %% of the nearest points"
                .formatted(kind, report.collection(), vector, Math.round(100 * report.recall())))
        .object("solution", all -> all.field("refactor", remedy));
  }

  private static double round(double value) {
    return Math.round(value * 1e4) / 1e4;
  }
}
