package io.sampo.storage.index.field;

import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.CborReader;
import java.util.UUID;
import org.roaringbitmap.RoaringBitmap;

/** A growing {@link TermIndex} on the heap. */
final class TermIndexBuilder implements ValueToRowsIndex.Builder {
  private final TermIndex.Kind kind;
  private final TermDictionary terms;
  private final PostingLists rows;
  private final RoaringBitmap indexed = new RoaringBitmap();
  private final RoaringBitmap several = new RoaringBitmap();

  /** The first term of the row being added, or -1. */
  private int termOfRow = -1;

  TermIndexBuilder(TermIndex.Kind kind, IndexHeapAccounting memory) {
    this.kind = kind;
    terms = new TermDictionary(memory);
    rows = new PostingLists(memory);
  }

  @Override
  public void add(int row, byte[] bytes, int at) {
    int term = term(bytes, at);
    if (term < 0) {
      return;
    }
    rows.add(term, row);
    if (termOfRow < 0) {
      indexed.add(row);
      termOfRow = term;
    } else if (term != termOfRow) {
      several.add(row);
    }
  }

  private int term(byte[] bytes, int at) {
    return switch (kind) {
      case KEYWORD ->
          Cbor.isString(bytes, at)
              ? terms.add(bytes, Cbor.content(bytes, at), Cbor.count(bytes, at))
              : -1;
      case UUID -> {
        byte[] uuid = Cbor.isString(bytes, at) ? TermIndex.uuid(Cbor.string(bytes, at)) : null;
        yield uuid == null ? -1 : terms.add(uuid, 0, uuid.length);
      }
      case BOOL ->
          Cbor.type(bytes, at) == CborReader.Type.BOOL
              ? terms.add(TermIndex.bool(Cbor.isTrue(bytes, at)), 0, 1)
              : -1;
    };
  }

  @Override
  public void endRow(int row) {
    termOfRow = -1;
  }

  @Override
  public TermIndex view() {
    return new TermIndex(kind, terms, rows, RowBitmap.of(indexed), RowBitmap.of(several));
  }
}
