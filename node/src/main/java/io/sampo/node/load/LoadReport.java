package io.sampo.node.load;

/**
 * The outcome of a load, including the part that an interrupted run had done.
 *
 * @param loaded the rows that were written, each as one point
 * @param resumedAt the rows that this run did not have to send
 */
public record LoadReport(
    String collection, boolean created, long loaded, long rejected, long resumedAt) {}
