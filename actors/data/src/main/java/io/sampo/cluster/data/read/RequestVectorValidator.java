package io.sampo.cluster.data.read;

import io.sampo.storage.engine.VectorWriteValidator;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.UnknownVector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.payload.PayloadEditor;
import io.sampo.storage.schema.CollectionParams;
import java.util.HashSet;

/**
 * Validates the vectors of a request against the collection. Updates are checked before they reach
 * the WAL, so that an acknowledged write cannot fail when a shard applies it.
 */
public final class RequestVectorValidator {
  private RequestVectorValidator() {}

  public static void writable(CollectionParams params, UpdateRequest request) {
    switch (request) {
      case UpdateRequest.Upsert upsert -> {
        var writes = new VectorWriteValidator(params);
        upsert.points().forEach(point -> writes.check(point.id(), point.vectors()));
      }
      case UpdateRequest.UpdateVectors update -> {
        var writes = new VectorWriteValidator(params);
        update.points().forEach(point -> writes.check(point.id(), point.vectors()));
      }
      case UpdateRequest.DeleteVectors delete ->
          new VectorWriteValidator(params).check(delete.names());
      case UpdateRequest.SetPayload(var payload, _, var key, _) -> {
        if (key != null) {
          PayloadEditor.checkDepth(payload, key);
        }
      }
      case UpdateRequest.Delete _,
          UpdateRequest.OverwritePayload _,
          UpdateRequest.DeletePayload _,
          UpdateRequest.ClearPayload _ -> {}
    }
  }

  /** Checks that the vector named by {@code using} exists. */
  static void configured(CollectionParams params, String using) {
    if (!exists(params, using)) {
      throw new RejectedException(unknown(params, using).notConfigured());
    }
  }

  private static UnknownVector unknown(CollectionParams params, String name) {
    var existing = new HashSet<>(params.vectors().byName().keySet());
    existing.addAll(params.sparseVectors().keySet());
    return new UnknownVector(name, existing);
  }

  static boolean exists(CollectionParams params, String name) {
    return params.vectors().byName().containsKey(name) || params.sparseVectors().containsKey(name);
  }

  /** Checks that every selected vector exists. */
  public static void selected(CollectionParams params, VectorSelector selector) {
    if (selector instanceof VectorSelector.Named(var names)) {
      for (var name : names) {
        if (!exists(params, name)) {
          throw new RejectedException(unknown(params, name).notExisting());
        }
      }
    }
  }
}
