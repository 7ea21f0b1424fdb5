package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replays Qdrant's recorded REST requests and gRPC calls, and compares the responses. */
class OracleContractTest {
  /** Number of REST steps whose responses match the recording. */
  private static final int EQUAL = 3805;

  /**
   * Names of the steps whose responses differ from the recording. Version 1.20 matches whole words
   * on fields without a text index, and accepts a text without a model as a query. The other
   * differences are listed on the compatibility page.
   */
  private static final Set<String> OTHERWISE =
      Stream.of(
              steps("filters unindexed", 33, 34, 35, 36, 40),
              steps("filters indexed", 45, 46, 47, 48, 52),
              steps("filters counts_of_filters", 13),
              steps("payload_index text_none", 3, 4, 5, 7, 11, 12, 16, 19, 20, 21, 22, 23, 24, 25),
              steps("payload_index text_none", 28, 35, 39, 40),
              steps("query bad_query", 66),
              // A sparse vector is indexed even if it was added later.
              steps("collections named_vector_crud", 15, 20),
              // The error names the missing point.
              steps("groups_lookup groups", 23),
              // Depends on ICU's dictionaries.
              steps("payload_index text_multilingual", 19),
              // MMR fills the page after an offset.
              steps("fusion_formula mmr", 12),
              // IDF term counts also reflect deletions.
              steps("sparse idf", 17),
              // A condition has an unknown member, or one that would be ignored.
              steps("filters bad_filters", 56, 57, 58, 60),
              steps("filters unindexed", 141),
              steps("filters indexed", 153),
              // An overwrite with a `key` is rejected.
              steps("payload overwrite", 8, 9),
              // An earlier update has both `points` and `filter`, and both apply.
              steps("payload set", 11, 14, 17),
              steps("points delete", 11, 13, 16),
              steps("points update_vectors", 24, 25),
              // A node without a key refuses a foreign origin.
              steps("service headers", 0, 2),
              // The limit cuts through texts with equal scores.
              Stream.of("local-1.20 bm25_prefetch_then_nearest"))
          .flatMap(Function.identity())
          .collect(Collectors.toUnmodifiableSet());

  private static Stream<String> steps(String scenario, int... numbers) {
    return Arrays.stream(numbers).mapToObj(number -> scenario + " " + number);
  }

  @Test
  void answersWhatQdrantAnswers(@TempDir Path folder) throws IOException {
    try (var server = SampoProcess.start(folder);
        var target = new RestTarget(server.url())) {
      var report = new OracleReport().replay(target, OracleFile.REST);
      report.replay(target, List.of(OracleFile.VERSION_1_20));
      System.out.print(report.table());
      assertThat(target.violations()).isEmpty();
      var differing = report.failures(step -> !OTHERWISE.contains(step.name()));
      assertThat(differing).as(OracleReport.details(differing)).isEmpty();
      assertThat(report.passes(1) + report.passes(2)).isEqualTo(EQUAL);
    }
  }

  @Test
  void answersWhatQdrantAnswersOverGrpc(@TempDir Path folder) throws IOException {
    try (var server = SampoProcess.start(folder);
        var target = new GrpcTarget(server.grpcPort())) {
      var report = new OracleReport().replay(target, OracleFile.GRPC);
      System.out.print(report.table());
      assertThat(report.failures(1)).as(OracleReport.details(report.failures(1))).isEmpty();
      assertThat(report.failures(2)).as(OracleReport.details(report.failures(2))).isEmpty();
      assertThat(report.passes(1)).isEqualTo(95);
    }
  }

  /**
   * Holds even where Qdrant's responses depend on the shard count; its single-shard responses are
   * the better ones.
   */
  @Test
  @Tag("long")
  void answersDoNotDependOnTheNumberOfShards(@TempDir Path folder) throws IOException {
    var threeShards = Map.of("QDRANT__STORAGE__COLLECTION__SHARD_NUMBER", "3");
    try (var server = SampoProcess.start(folder, threeShards);
        var target = new RestTarget(server.url())) {
      var report = new OracleReport().replay(target, OracleFile.REST);
      var failures =
          report.failures(step -> !OTHERWISE.contains(step.name()) && !showsShards(step)).stream()
              .filter(
                  failed -> !failed.difference().orElseThrow().endsWith("shard_number is 3, not 1"))
              .toList();
      assertThat(failures).as(OracleReport.details(failures)).isEmpty();
    }
  }

  /**
   * Returns whether a step depends on the shard count: IDF is computed per shard, and an error
   * states how many shards failed.
   */
  private static boolean showsShards(OracleStep step) {
    return step.singleShard()
        && (step.scenario().equals("search_idf")
            || step.name().equals("batch_conditional update_filter 18"));
  }
}
