package io.sampo.node.cli.load;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * How the rows of one run compare with the stored points.
 *
 * @param removed the points that {@code --prune} deletes
 */
public record RowCounts(
    @JsonProperty("new") long added, long changed, long unchanged, long removed) {}
