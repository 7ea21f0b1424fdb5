package io.sampo.cluster.remote;

import io.sampo.storage.model.Filter;
import java.util.Base64;

/** Encodes a filter as text for the catalog: the peer protocol's CBOR, in Base64. */
final class FilterForm {
  private FilterForm() {}

  static String write(Filter filter) {
    return Base64.getEncoder().encodeToString(ShardCodec.writeCbor(filter, Filter.class));
  }

  static Filter read(String text) {
    return ShardCodec.readCbor(Base64.getDecoder().decode(text), Filter.class);
  }
}
