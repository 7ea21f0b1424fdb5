package io.sampo.storage.model;

/**
 * A point's JSON payload, encoded as a CBOR map when the request is parsed and stored without
 * re-encoding. Integers and floats stay distinct. The array is shared and must not be modified;
 * {@code storage.payload} reads and edits payloads.
 */
public record Payload(byte[] cbor) {
  /** The empty object: one byte, a CBOR map without entries. */
  public static final Payload EMPTY = new Payload(new byte[] {(byte) 0xA0});

  public boolean isEmpty() {
    return cbor.length == 1;
  }
}
