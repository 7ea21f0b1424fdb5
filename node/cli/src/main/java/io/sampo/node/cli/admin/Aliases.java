package io.sampo.node.cli.admin;

import java.util.SortedMap;
import java.util.TreeMap;

/** Looks up a server's aliases. */
public final class Aliases {
  private Aliases() {}

  /** Returns the target of an alias. Any other name is returned as it is. */
  public static String resolve(RestClient client, String name) {
    return all(client).getOrDefault(name, name);
  }

  /** Returns the collection of each alias. */
  public static SortedMap<String, String> all(RestClient client) {
    var aliases = new TreeMap<String, String>();
    for (var alias : client.get("/aliases").path("aliases")) {
      aliases.put(alias.path("alias_name").asText(), alias.path("collection_name").asText());
    }
    return aliases;
  }
}
