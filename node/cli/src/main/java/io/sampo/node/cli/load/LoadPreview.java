package io.sampo.node.cli.load;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * What a load is about to do.
 *
 * @param creates true if the collection does not exist yet
 * @param rejected the rows that cannot be loaded, among those that were checked
 * @param repeated the rows with the id of an earlier one, which only a dry run counts
 * @param counts complete only for a dry run
 * @param sample the first points, as in an upsert
 */
public record LoadPreview(
    String collection,
    boolean creates,
    long rows,
    long rejected,
    long repeated,
    @JsonUnwrapped RowCounts counts,
    List<Column> columns,
    List<JsonNode> sample) {
  /** A column of the input, and what becomes of it. */
  public record Column(String name, String type, String use) {}
}
