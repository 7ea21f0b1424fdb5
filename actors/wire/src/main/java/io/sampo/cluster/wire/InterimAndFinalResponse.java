package io.sampo.cluster.wire;

import java.util.concurrent.CompletionStage;

/** The two responses to a request, such as "logged" and "applied" for replicated operations. */
public record InterimAndFinalResponse(
    CompletionStage<byte[]> first, CompletionStage<byte[]> last) {}
