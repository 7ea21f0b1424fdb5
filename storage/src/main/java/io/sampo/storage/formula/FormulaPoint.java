package io.sampo.storage.formula;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.schema.FieldSchema.FieldType;
import org.jspecify.annotations.Nullable;

/** What a formula can look at of one point. */
public interface FormulaPoint {
  /** What the inner stage of that number gave the point; NaN if it has not found it. */
  float score(int stage);

  /** The encoded payload, read once at most. */
  byte[] payload();

  /** The type of the payload index at that path, {@code null} if there is none. */
  @Nullable FieldType indexType(JsonPath path);

  /** Whether the condition of that number, in the order of {@link Formula#conditions}, holds. */
  boolean holds(int condition);
}
