package io.sampo.extreme;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A collection that generated requests address. All have the same three vector names.
 *
 * @param dimension of the dense vector
 * @param points ids below this number are in use
 */
record Target(String name, int dimension, int points) {
  static final String DENSE = "";
  static final String MULTI = "multi ü";
  static final String SPARSE = "sparse.😀";
  static final List<String> VECTORS = List.of(DENSE, MULTI, SPARSE);
  static final int MULTI_DIMENSION = 3;

  String path() {
    return path(name);
  }

  static String path(String collection) {
    return "/collections/" + encode(collection);
  }

  static String encode(String segment) {
    return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
