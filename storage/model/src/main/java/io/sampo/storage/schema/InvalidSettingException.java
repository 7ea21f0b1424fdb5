package io.sampo.storage.schema;

/** Thrown for a value that a {@link CollectionSetting} does not accept. */
public final class InvalidSettingException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  private final String text;

  InvalidSettingException(String key, String requirement) {
    this.text = "The setting `metadata.%s` must %s".formatted(key, requirement);
  }

  /** Returns a message for the client. */
  @Override
  public String getMessage() {
    return text;
  }
}
