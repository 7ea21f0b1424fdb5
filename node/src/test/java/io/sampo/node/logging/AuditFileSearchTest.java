package io.sampo.node.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.access.AuditQuery;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.shard.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditFileSearchTest {
  private static final AuditQuery ALL =
      new AuditQuery(Instant.MIN, Instant.MAX, Map.of(), AuditQuery.MAX_LIMIT);

  private static String lines(int from, int to, String collection) {
    return IntStream.range(from, to)
        .mapToObj(second ->
            "{\"timestamp\":\"%s\",\"collection\":\"%s\",\"status\":%d}\n"
                .formatted(Instant.ofEpochSecond(second), collection, second % 2 == 0 ? 200 : 16))
        .collect(Collectors.joining());
  }

  private static List<Long> seconds(Path folder, AuditQuery query) {
    return AuditFileSearch.search(folder, query, Deadline.in("Search", Duration.ofHours(1)))
        .stream()
        .map(entry -> entry.timestamp().getEpochSecond())
        .toList();
  }

  @Test
  void readsBackwardsAcrossBlocksFilesAndDamagedLines(@TempDir Path folder) throws IOException {
    Files.writeString(
        folder.resolve("audit.1970-01-01-00.log"),
        lines(0, 3000, "été") + "\0".repeat(200_000) + "\n\n" + lines(3000, 3600, "été"));
    Files.writeString(
        folder.resolve("audit.1970-01-01-01.log"), lines(3600, 4000, "été") + "{\"timest");
    Files.writeString(folder.resolve("other.log"), lines(0, 1, "été"));

    assertThat(seconds(folder, ALL))
        .isEqualTo(LongStream.range(0, 4000).boxed().toList().reversed());
    var denied = Map.of("result", "denied", "collection", "été");
    assertThat(
            seconds(
                folder,
                new AuditQuery(
                    Instant.ofEpochSecond(3599), Instant.ofEpochSecond(3603), denied, 10)))
        .containsExactly(3601L, 3599L);
  }

  @Test
  void boundsTheResultAndTheTime(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("audit.1970-01-01.log"), lines(0, 3000, "x".repeat(1024)));

    assertThat(seconds(folder, ALL)).startsWith(2999L).hasSizeBetween(2000, 2048);
    var expired = new Deadline("Search", Duration.ZERO, System.nanoTime() - 1);
    assertThatThrownBy(() -> AuditFileSearch.search(folder, ALL, expired))
        .isInstanceOf(RejectedException.class);
  }

  @Test
  void findsLinesOfEarlierReleasesBesideNewOnes(@TempDir Path folder) throws IOException {
    Files.writeString(
        folder.resolve("audit.1970-01-01.log"),
        """
        {"timestamp":"1970-01-01T00:00:01Z","operation":"GET /cluster","status":403,\
        "client":"10.0.0.7","shown":"token"}
        {"timestamp":"1970-01-01T00:00:02Z","method":"cluster_status","api":"/cluster",\
        "auth_type":"Jwt","remote":"10.0.0.7","result":"denied","operation":"GET /cluster"}
        """);
    var filters =
        Map.of(
            "method",
            "cluster_status",
            "operation",
            "GET /cluster",
            "auth_type",
            "Jwt",
            "remote",
            "10.0.0.7",
            "result",
            "denied");

    assertThat(seconds(folder, new AuditQuery(Instant.MIN, Instant.MAX, filters, 10)))
        .containsExactly(2L, 1L);
  }
}
