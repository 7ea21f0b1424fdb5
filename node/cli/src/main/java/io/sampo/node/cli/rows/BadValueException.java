package io.sampo.node.cli.rows;

/** Thrown for one value that cannot be used. The message does not name the row or the column. */
public final class BadValueException extends Exception {
  private static final long serialVersionUID = 1;

  public BadValueException(String reason) {
    super(reason, null, false, false);
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
