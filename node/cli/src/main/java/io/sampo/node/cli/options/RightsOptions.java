package io.sampo.node.cli.options;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import io.sampo.node.cli.failure.CommandFailure;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options of {@code sampo token} that make up a token's {@code access} claim. */
public final class RightsOptions {
  @Option(
      names = "--read",
      paramLabel = "COLLECTION",
      converter = NonEmptyNameConverter.class,
      description = "Allow reading this collection or alias.")
  private List<String> read = new ArrayList<>();

  @Option(
      names = "--write",
      paramLabel = "COLLECTION",
      converter = NonEmptyNameConverter.class,
      description = "Allow reading and writing its points.")
  private List<String> write = new ArrayList<>();

  @Option(
      names = "--manage",
      paramLabel = "COLLECTION",
      converter = NonEmptyNameConverter.class,
      description = "Allow both, and changing its payload indexes, vector names and snapshots.")
  private List<String> manage = new ArrayList<>();

  @Option(
      names = "--tenant",
      paramLabel = "KEY",
      converter = NonEmptyNameConverter.class,
      description = "Limit --read and --write to this shard key. All four can be repeated.")
  private List<String> tenants = new ArrayList<>();

  @Option(names = "--read-all", description = "Allow reading everything.")
  private boolean readAll;

  @Option(names = "--manage-all", description = "Allow everything.")
  private boolean manageAll;

  /** Returns the collections and aliases that the options name. */
  public List<String> collections() {
    return Stream.of(read, write, manage).flatMap(List::stream).toList();
  }

  public List<JsonNode> shardKeys() {
    return tenants.stream().map(RightsOptions::shardKey).distinct().toList();
  }

  /** Validates the options, and returns the claim. */
  public JsonNode claim() {
    validate();
    if (readAll || manageAll) {
      return TextNode.valueOf(readAll ? "r" : "m");
    }
    var entries = JsonNodeFactory.instance.arrayNode();
    add(entries, read, tenants.isEmpty() ? "r" : "kr");
    add(entries, write, tenants.isEmpty() ? "prw" : "krw");
    add(entries, manage, "rw");
    return entries;
  }

  private void validate() {
    var collections = collections();
    if (Stream.of(readAll, manageAll, !collections.isEmpty()).filter(given -> given).count() != 1) {
      throw CommandFailure.usage(
          "A token is either for some collections or for all",
          "Name collections with --read, --write and --manage, or pass one of --read-all and"
              + " --manage-all.");
    }
    if (Set.copyOf(collections).size() < collections.size()) {
      throw CommandFailure.usage(
          "A collection is named twice", "--write also reads points, and --manage includes both.");
    }
    if (!tenants.isEmpty() && (collections.isEmpty() || !manage.isEmpty())) {
      throw CommandFailure.usage(
          "A tenant can only read and write points", "Use --tenant with --read or --write.");
    }
  }

  private void add(ArrayNode entries, List<String> collections, String level) {
    for (var collection : collections) {
      var entry = entries.addObject().put("collection", collection).put("access", level);
      if (!tenants.isEmpty()) {
        entry.putArray("shard_keys").addAll(shardKeys());
      }
    }
  }

  /** Reads an unsigned 64-bit integer as a number, unless it is quoted, and all else as text. */
  private static JsonNode shardKey(String text) {
    if (text.matches("0|[1-9]\\d{0,19}") && new BigInteger(text).bitLength() <= Long.SIZE) {
      return BigIntegerNode.valueOf(new BigInteger(text));
    }
    return TextNode.valueOf(text.replaceFirst("^\"(.+)\"$", "$1"));
  }
}
