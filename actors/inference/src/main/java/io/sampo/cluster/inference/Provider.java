package io.sampo.cluster.inference;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.InferenceInput.Use;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.VectorValue;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A model server with its queues. Updates, queries and reranking each have their own, so that a
 * bulk load delays no query. Subclasses speak a protocol. Thread-safe.
 */
abstract class Provider {
  /** Each queue holds requests with at most about this fraction of the memory budget. */
  private static final int BUDGET_SHARES = 8;

  final ProviderSettings settings;
  final InferenceMetrics metrics;
  final ProviderClient client;
  final CallQueue reranks;
  private final CallQueue updates;
  private final CallQueue queries;

  /** Creates the queues; {@code server} is the server's name in errors. */
  Provider(
      ProviderSettings settings,
      String server,
      HttpConnector connector,
      InferenceService.Dependencies dependencies) {
    this.settings = settings;
    metrics = dependencies.metrics().apply(settings.name());
    client = new ProviderClient(settings, server, connector, metrics, dependencies);
    long maxBytes = dependencies.budgetBytes() / BUDGET_SHARES;
    Supplier<CallQueue> queue =
        () ->
            new CallQueue(
                server,
                settings.limits(),
                maxBytes,
                dependencies.threads(),
                dependencies.scheduler());
    updates = queue.get();
    queries = queue.get();
    reranks = queue.get();
  }

  /**
   * Returns the input as it is sent. Inputs with equal results are embedded once.
   *
   * @throws RejectedException if this server does not take the input
   */
  abstract InferenceInput prepare(InferenceInput input, Use use, InferenceContext context);

  /** Returns a value that is equal for prepared inputs that may share a call. */
  abstract Object batchKey(InferenceInput prepared);

  /** Embeds prepared inputs in one blocking call. */
  abstract List<VectorValue> embed(List<InferenceInput> batch, Use use, InferenceContext context);

  /** Returns the vector for an input, given that of its prepared form. */
  VectorValue finish(InferenceInput input, VectorValue vector) {
    return vector;
  }

  final CallQueue queue(Use use) {
    return use == Use.POINT ? updates : queries;
  }

  final int batchSize() {
    return settings.limits().batchSize();
  }

  /** Records a token count of a response, if it has one. */
  final void recordTokens(String model, JsonNode count, InferenceContext context) {
    if (count.isIntegralNumber() && count.longValue() >= 0) {
      context.addTokens(model, count.longValue());
      metrics.recordTokens(count.longValue());
    }
  }

  static boolean isKeyOption(String name) {
    return name.toLowerCase(Locale.ROOT).endsWith(InferenceContext.KEY_SUFFIX);
  }

  /** Returns a client's key if it can be sent in a header. */
  static String requireKey(String name, @Nullable Object value) {
    if (value instanceof String key && ProviderSettings.isValidKey(key)) {
      return key;
    }
    throw RejectedException.badInput(name + " must be a string of visible ASCII characters");
  }
}
