package io.sampo.cluster.inference;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.runtime.http.LenientUrlParser;
import io.sampo.storage.model.InferenceInput.Use;
import io.sampo.storage.model.VectorValue;
import java.net.URI;
import java.util.List;
import java.util.Map;

/** The paths and JSON fields with which a provider embeds and reranks. */
public enum ProviderFormat {
  /** OpenAI's {@code /embeddings}, and the {@code /rerank} of Jina, llama.cpp and vLLM. */
  OPENAI,
  /** Cohere's own API. Its copy of OpenAI's cannot tell a query from a document. */
  COHERE,
  /** Hugging Face's Text Embeddings Inference. */
  TEI,
  VOYAGE;

  URI embedUrl(URI base) {
    return switch (this) {
      case OPENAI, VOYAGE -> LenientUrlParser.below(base, "/embeddings");
      case COHERE -> LenientUrlParser.below(base, "/embed");
      case TEI -> LenientUrlParser.below(withoutVersion(base), "/v1/embeddings");
    };
  }

  URI rerankUrl(URI base) {
    return LenientUrlParser.below(this == TEI ? withoutVersion(base) : base, "/rerank");
  }

  /** TEI has only its embeddings below {@code /v1}, and users give its URL with or without that. */
  private static URI withoutVersion(URI base) {
    return URI.create(base.toString().replaceFirst("^(\\w+://[^?]+)/v1/*(?=\\?|$)", "$1"));
  }

  /** Returns the options that tell the model the role of its inputs. */
  Map<String, Object> roleOptions(Use use) {
    var role = use == Use.QUERY ? "query" : "document";
    return switch (this) {
      case OPENAI, TEI -> Map.of();
      case COHERE -> Map.of("input_type", "search_" + role);
      case VOYAGE -> Map.of("input_type", role);
    };
  }

  /** Sends no {@code encoding_format}: floats are the default, and Jina and Voyage reject it. */
  Map<String, Object> embedFields(List<String> texts) {
    return this == COHERE
        ? Map.of("texts", texts, "embedding_types", List.of("float"))
        : Map.of("input", texts);
  }

  List<VectorValue> readVectors(JsonNode response, int inputs) {
    var vectors =
        this == COHERE
            ? Responses.list(response.path("embeddings"), "float", inputs).stream()
            : Responses.byIndex(response, "data", inputs).stream()
                .map(result -> result.path("embedding"));
    return vectors.<VectorValue>map(Responses::dense).toList();
  }

  Map<String, Object> rerankFields(String query, List<String> texts) {
    return switch (this) {
      case OPENAI, COHERE -> Map.of("query", query, "documents", texts, "top_n", texts.size());
      case VOYAGE -> Map.of("query", query, "documents", texts, "top_k", texts.size());
      case TEI -> Map.of("query", query, "texts", texts);
    };
  }

  List<Float> readScores(JsonNode response, int inputs) {
    var results =
        switch (this) {
          case OPENAI, COHERE -> Responses.byIndex(response, "results", inputs);
          case VOYAGE -> Responses.byIndex(response, "data", inputs);
          case TEI -> Responses.byIndex(response, inputs);
        };
    var score = this == TEI ? "score" : "relevance_score";
    return results.stream().map(result -> Responses.number(result.path(score))).toList();
  }

  /** Returns the token count of a response, which may be missing. */
  JsonNode readTokens(JsonNode response) {
    if (this == COHERE) {
      return response.at("/meta/billed_units/input_tokens");
    }
    var usage = response.path("usage");
    return usage.path(usage.has("total_tokens") ? "total_tokens" : "prompt_tokens");
  }
}
