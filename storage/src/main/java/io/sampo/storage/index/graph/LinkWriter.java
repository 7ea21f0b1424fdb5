package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.CodeSpace;
import io.sampo.storage.quantization.SignCodes;

/** Puts links into records, with codes where the graph has them. One thread. */
final class LinkWriter {
  private final Links links;
  private final SignCodes codes;

  LinkWriter(Links links, CodeSpace space) {
    this.links = links;
    codes = new SignCodes(space);
  }

  /** Links a row to another; both vectors rotated, if there are codes. */
  void put(int row, int place, int linked, float[] middle, float[] rotated) {
    links.set(row, place, linked);
    if (links.areCoded()) {
      codes.put(
          links.memory(),
          Links.codes(links.block(row, place)),
          place % SignCodes.BLOCK,
          middle,
          rotated);
    }
  }
}
