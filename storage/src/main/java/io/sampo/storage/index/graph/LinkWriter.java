package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.CodeSpace;
import io.sampo.storage.quantization.SignCodes;

/** Writes links into records, with inline codes if the graph has them. Not thread-safe. */
final class LinkWriter {
  private final Links links;
  private final SignCodes codes;

  LinkWriter(Links links, CodeSpace space) {
    this.links = links;
    codes = new SignCodes(space);
  }

  /** Writes one link. If the graph has codes, both rows' vectors must be given in rotated form. */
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
