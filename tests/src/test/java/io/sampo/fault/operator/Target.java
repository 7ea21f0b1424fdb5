package io.sampo.fault.operator;

import java.util.Arrays;
import java.util.List;

/** A collection or shard key that clients write and read as a whole. */
enum Target {
  REPLICATED("replicated", ""),
  UNREPLICATED("unreplicated", ""),
  REPLICATED_KEY("keyed", "north"),
  UNREPLICATED_KEY("keyed", "south");

  static final List<String> COLLECTIONS =
      Arrays.stream(values()).map(target -> target.collection).distinct().toList();

  final String collection;

  /** Empty with automatic sharding. */
  final String key;

  Target(String collection, String key) {
    this.collection = collection;
    this.key = key;
  }

  static List<Target> of(String collection) {
    return Arrays.stream(values()).filter(target -> target.collection.equals(collection)).toList();
  }

  String path() {
    return "/collections/" + collection;
  }

  /** Returns a request's body with these members and the shard key. */
  String body(String members) {
    return key.isEmpty()
        ? "{%s}".formatted(members)
        : "{%s, 'shard_key': '%s'}".formatted(members, key);
  }
}
