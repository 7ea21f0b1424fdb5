package io.sampo.shard.model;

/** What caused an operation. */
public enum Origin {
  /** A request of a client, or a restore that writes points. */
  CLIENT(1),
  /** Point states from another replica, shard or shard key, which may contain new writes. */
  REPAIR(2),
  /** The copies that a resharding makes and deletes. They change nothing that a client sees. */
  MIGRATION(3),
  /** The deletion of expired points. */
  EXPIRY(4),
  /** Operations of a collection that this one follows. */
  CLUSTER(5);

  private final byte code;

  Origin(int code) {
    this.code = (byte) code;
  }

  /** Returns the positive code of this origin in files and messages. Codes are never reused. */
  public byte code() {
    return code;
  }

  public static Origin ofCode(int code) {
    for (var origin : values()) {
      if (origin.code == code) {
        return origin;
      }
    }
    throw new IllegalArgumentException("no origin has the code " + code);
  }
}
