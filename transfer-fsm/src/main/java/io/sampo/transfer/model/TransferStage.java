package io.sampo.transfer.model;

/** The stages of a shard transfer, in order. Each transfer method uses a subset. */
public enum TransferStage {
  /** The active replicas fetch writes that only the target has, before its data is overwritten. */
  PREPARING("preparing"),
  /** The points or files of the source are copied to the target. */
  COPYING("copying data"),
  /** The target applies the operations that it lacks from the source's WAL. */
  REPLAYING_WAL("replaying the WAL"),
  /**
   * The target replica's new state is committed to the catalog, which changes how peers route new
   * writes.
   */
  SWITCHING_WRITES("switching writes"),
  /**
   * The target catches up on the writes that it missed before all peers started sending writes to
   * it.
   */
  CATCHING_UP("catching up"),
  /** The catalog commits the target as Active and removes the transfer. */
  FINISHING("finishing");

  private final String label;

  TransferStage(String label) {
    this.label = label;
  }

  /** Returns the stage's name in log messages. */
  public String label() {
    return label;
  }
}
