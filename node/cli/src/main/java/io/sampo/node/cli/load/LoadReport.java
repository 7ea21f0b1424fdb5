package io.sampo.node.cli.load;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

/**
 * The outcome of a load.
 *
 * @param rows the rows that were read: the sum of {@code points}, {@code repeated} and {@code
 *     rejected}
 * @param points the points of the rows, including those that needed no write
 * @param repeated the rows that were written over an earlier row with the same id
 * @param loaded the sum of {@code points} and {@code repeated}
 * @param resumedAt always 0, since every row is compared; scripts may still read it
 */
public record LoadReport(
    String collection,
    boolean created,
    long rows,
    long points,
    long repeated,
    long loaded,
    long rejected,
    long resumedAt,
    @JsonUnwrapped RowCounts counts) {}
