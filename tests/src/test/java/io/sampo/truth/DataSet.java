package io.sampo.truth;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/**
 * A data set: vectors with payloads, queries, named filters and optional ground truth.
 *
 * @param payloads JSON objects, indexed by point id
 * @param filters by name, in REST format
 * @param known ground truth as {@code {"name": {"ids": [[…]], "scores": [[…]]}}}, best first
 */
public record DataSet(
    Float16Matrix vectors,
    List<String> payloads,
    Float16Matrix queries,
    Map<String, JsonNode> filters,
    Optional<JsonNode> known) {

  public static DataSet read(Path folder) throws IOException {
    var filters = new LinkedHashMap<String, JsonNode>();
    var named = Json.MAPPER.readTree(folder.resolve("filters.json").toFile());
    named.forEachEntry((name, entry) -> filters.put(name, entry.get("filter")));
    var truth = folder.resolve("truth.json.gz");
    var set =
        new DataSet(
            Float16Matrix.read(folder.resolve("vectors.f16.npy")),
            unzip(folder.resolve("payloads.jsonl.gz")).lines().toList(),
            Float16Matrix.read(folder.resolve("queries.f16.npy")),
            filters,
            Files.exists(truth) ? Optional.of(Json.parse(unzip(truth))) : Optional.empty());
    if (set.payloads.size() != set.vectors.rows()) {
      throw new IOException(folder + " has not as many payloads as vectors");
    }
    return set;
  }

  public int size() {
    return vectors.rows();
  }

  /** Returns a point's parsed payload. */
  public JsonNode payload(int id) {
    return Json.parse(payloads.get(id));
  }

  private static String unzip(Path file) throws IOException {
    try (var in = new GZIPInputStream(Files.newInputStream(file))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
