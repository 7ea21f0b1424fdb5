package io.sampo.http.json;

import io.sampo.cluster.api.validation.ValidationErrors;
import io.sampo.cluster.api.validation.ValidationRule;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.schema.RecordFields;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A location in a request body, as it appears in validation errors. It can differ from the JSON
 * path. Readers record violations here and continue parsing, because a later format error takes
 * precedence. All paths derived from one root share the recorded violations.
 */
public final class FieldValidationContext {
  private final Found found;
  private final @Nullable FieldValidationContext parent;
  private final String step;

  private static final class Found {
    private final ValidationErrors violations = new ValidationErrors();
    private @Nullable Rejection rejection;
  }

  private FieldValidationContext(
      Found found, @Nullable FieldValidationContext parent, String step) {
    this.found = found;
    this.parent = parent;
    this.step = step;
  }

  /** Returns the path of the whole body. */
  public static FieldValidationContext root() {
    return new FieldValidationContext(new Found(), null, "");
  }

  public FieldValidationContext member(String name) {
    return new FieldValidationContext(found, this, name);
  }

  public FieldValidationContext element(int index) {
    return new FieldValidationContext(found, this, "[" + index + "]");
  }

  /** Records a validation error at this path. */
  public void report(String text) {
    found.violations.add(path(), text);
  }

  /** Records a custom validation error. As in Qdrant, the error response omits the details. */
  public void reportCustom(String message) {
    found.violations.custom(path(), message);
  }

  /** Validates the value of a field, if it is present, and returns it. */
  public <T> @Nullable T check(@Nullable T value, String name, ValidationRule<T> rule) {
    if (value != null) {
      rule.check(found.violations, member(name).path(), value);
    }
    return value;
  }

  /**
   * Records an error other than a validation error. The client receives it only if the body is
   * otherwise valid. Only the first such error is kept.
   */
  public void reject(Rejection rejection) {
    if (found.rejection == null) {
      found.rejection = rejection;
    }
  }

  void checkBounds(RecordFields.Field setting, @Nullable Object value) {
    if (setting.bounds() != null) {
      found.violations.bounded(member(setting.name()).path(), setting, value);
    }
  }

  public ValidationErrors violations() {
    return found.violations;
  }

  /** Returns the first non-validation error found while reading, such as a failed inference. */
  public Optional<Rejection> rejection() {
    return Optional.ofNullable(found.rejection);
  }

  private String path() {
    var path = new StringBuilder();
    write(path);
    return path.toString();
  }

  private void write(StringBuilder path) {
    if (parent != null) {
      parent.write(path);
    }
    if (!path.isEmpty() && !step.startsWith("[")) {
      path.append('.');
    }
    path.append(step);
  }
}
