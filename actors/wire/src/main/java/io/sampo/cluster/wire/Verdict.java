package io.sampo.cluster.wire;

/** One end's answer to the other's {@link Hello}. The codes are part of the wire format. */
enum Verdict {
  ACCEPTED(0),
  /** This end is not the member that the other wants. */
  MISMATCH(1),
  /** Another run of the member may still be alive. The next connection may be accepted. */
  CONTESTED(2),
  /** Another run of the member has kept answering. The refused run must stop. */
  DUPLICATE(3),
  /** Another run of the member has been accepted in the meantime. The refused run must stop. */
  REPLACED(4),
  /** The other end has no credential, is no member, and is not among the keyless clients. */
  UNLISTED(5);

  private final byte code;

  Verdict(int code) {
    this.code = (byte) code;
  }

  byte code() {
    return code;
  }

  /** Decodes a verdict. One that a later release has added only refuses the connection. */
  static Verdict of(byte code) {
    for (var verdict : values()) {
      if (verdict.code == code) {
        return verdict;
      }
    }
    return MISMATCH;
  }
}
