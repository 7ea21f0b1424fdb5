package io.sampo.storage.formula;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.schema.FieldSchema.FieldType;
import org.jspecify.annotations.Nullable;

/** The data of one point that a formula can read. */
public interface FormulaVariableProvider {
  /**
   * Returns the point's score from the prefetch at index {@code stage}, or NaN if that prefetch did
   * not return the point.
   */
  float score(int stage);

  /** Returns the encoded payload, which is loaded at most once. */
  byte[] payload();

  /** Returns the type of the payload index at this path, or {@code null}. */
  @Nullable FieldType indexType(JsonPath path);

  /** Returns true if the point matches the condition at this {@link Formula#conditions} index. */
  boolean holds(int condition);
}
