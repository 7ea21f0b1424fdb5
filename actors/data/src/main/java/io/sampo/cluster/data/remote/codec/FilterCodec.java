package io.sampo.cluster.data.remote.codec;

import io.sampo.storage.model.Filter;
import java.util.Base64;

/** Encodes a filter as text for the catalog: the peer protocol's CBOR, in Base64. */
public final class FilterCodec {
  private FilterCodec() {}

  public static String write(Filter filter) {
    return Base64.getEncoder().encodeToString(ShardCodec.writeCbor(filter, Filter.class));
  }

  public static Filter read(String text) {
    return ShardCodec.readCbor(Base64.getDecoder().decode(text), Filter.class);
  }
}
