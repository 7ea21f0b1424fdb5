package io.sampo.node.cli.rows;

import dev.hardwood.InputFile;
import dev.hardwood.internal.metadata.PageHeader;
import dev.hardwood.internal.thrift.PageHeaderReader;
import dev.hardwood.internal.thrift.ThriftCompactReader;
import dev.hardwood.metadata.ColumnMetaData;
import dev.hardwood.reader.ParquetFileReader;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Compares the headers of a Parquet file's pages with its footer. The library trusts both: it never
 * returns from a page that runs past its column, and allocates whatever a header says.
 */
final class ParquetPages {
  /** A page of this size is accepted in any column, since some writers get the total wrong. */
  private static final long PLAUSIBLE_PAGE_BYTES = 32 << 20;

  private ParquetPages() {}

  static void check(InputFile input, ParquetFileReader file) throws IOException {
    for (var group : file.getFileMetaData().rowGroups()) {
      for (var leaf : file.getFileSchema().getColumns()) {
        var chunk = group.columns().get(leaf.columnIndex());
        var column = chunk.metaData();
        var pages =
            input.readRange(
                chunk.chunkStartOffset(), Math.toIntExact(column.totalCompressedSize()));
        boolean mayRepeat = leaf.maxRepetitionLevel() > 0 && group.numRows() > 0;
        boolean hasRows = mayRepeat || column.numValues() == group.numRows();
        if (!hasRows || !fit(pages, column)) {
          throw new IOException(
              "the pages of column '" + column.pathInSchema() + "' do not match the footer");
        }
      }
    }
  }

  private static boolean fit(ByteBuffer pages, ColumnMetaData column) {
    long maxBytes = Math.max(PLAUSIBLE_PAGE_BYTES, column.totalUncompressedSize());
    long values = 0;
    var reader = new ThriftCompactReader(pages);
    while (values < column.numValues() && reader.remaining() > 0) {
      var page = PageHeaderReader.read(reader);
      if (page.compressedPageSize() > reader.remaining()
          || page.uncompressedPageSize() > maxBytes
          || minContentBytes(page) > page.uncompressedPageSize()) {
        return false;
      }
      reader.readSlice(page.compressedPageSize());
      values +=
          switch (page.type()) {
            case DATA_PAGE -> page.dataPageHeader().numValues();
            case DATA_PAGE_V2 -> page.dataPageHeaderV2().numValues();
            case DICTIONARY_PAGE, INDEX_PAGE, UNKNOWN -> 0;
          };
    }
    return values == column.numValues();
  }

  /** Returns the size of a page's levels, or a bit for each entry of a dictionary. */
  private static long minContentBytes(PageHeader page) {
    var data = page.dataPageHeaderV2();
    if (data != null) {
      return (long) data.repetitionLevelsByteLength() + data.definitionLevelsByteLength();
    }
    return page.dictionaryPageHeader() == null
        ? 0
        : page.dictionaryPageHeader().numValues() / Byte.SIZE;
  }
}
