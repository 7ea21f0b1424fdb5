package io.sampo.cluster.api.points;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionParams;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Turns the texts, images and objects of requests into vectors, with the configured model
 * providers. Futures fail with {@link RejectedException}. Never blocks. Thread-safe.
 */
public interface InferenceApi {
  /**
   * The models that the configuration lists, as {@code PROVIDER/MODEL}.
   *
   * @param hasInferenceService whether other models go to {@code inference.address}
   */
  record Models(
      List<String> embedding,
      List<String> reranking,
      @JsonProperty("inference_service") boolean hasInferenceService) {}

  Models models();

  /** Embeds one input as a point's, with a built-in model or a provider's. */
  CompletionStage<VectorValue> embed(InferenceInput input, @Nullable InferenceContext context);

  /**
   * Returns the updates with their pending vectors embedded and checked against the collection, or
   * empty if they have none.
   */
  Optional<CompletionStage<List<UpdateRequest>>> resolveUpdates(
      String collection,
      CollectionParams params,
      List<UpdateRequest> updates,
      UpdateOptions options);

  /**
   * Returns the queries with their pending vectors embedded and their rerankers bound, or empty if
   * they have no such inputs.
   */
  Optional<CompletionStage<List<QueryRequest>>> resolveQueries(
      String collection, List<QueryRequest> queries, ReadOptions options);
}
