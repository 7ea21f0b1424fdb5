package io.sampo.node.cli.admin;

/** Looks up a server's aliases. */
public final class Aliases {
  private Aliases() {}

  /** Returns the target of an alias. Any other name is returned as it is. */
  public static String resolve(RestClient client, String name)
      throws AdminException, InterruptedException {
    return client
        .get("/aliases")
        .path("aliases")
        .valueStream()
        .filter(alias -> alias.path("alias_name").asText().equals(name))
        .map(alias -> alias.path("collection_name").asText())
        .findFirst()
        .orElse(name);
  }
}
