package io.sampo.cluster.api.collections;

public sealed interface AliasAction {
  /** Points the alias at a collection, replacing any previous target. */
  record Create(String collection, String alias) implements AliasAction {}

  /** Removes an alias; one that does not exist is ignored. */
  record Delete(String alias) implements AliasAction {}

  record Rename(String oldAlias, String newAlias) implements AliasAction {}
}
