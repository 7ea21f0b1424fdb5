package io.sampo.lifetime;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Request;
import io.sampo.harness.Rest;
import io.sampo.harness.Violation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Steps with aliases and tokens. */
final class AccessSteps {
  /** The actions of {@link Route#ALIASES}. */
  static final String CREATE = "create_alias";

  static final String RENAME = "rename_alias";
  static final String DELETE = "delete_alias";

  private AccessSteps() {}

  /** Creates, renames or deletes the alias through which the life reads and writes. */
  static void changeAlias(Life life, Dice dice) {
    var old = life.alias;
    var name = life.newName();
    if (old == null) {
      pointAlias(life, name);
      return;
    }
    boolean renames = dice.oneIn(2);
    var action =
        renames
            ? Json.object(RENAME, Json.object("old_alias_name", old, "new_alias_name", name))
            : Json.object(DELETE, Json.object("alias_name", old));
    life.ensure(request(action), () -> !aliases(life).contains(old));
    life.alias = renames ? name : null;
    life.client.read(Route.COUNT.at(old).members()).require(404);
    Violation.requireEqual("a renamed alias is not listed", aliases(life).contains(name), renames);
  }

  /** Points the alias at the life's collection, wherever it pointed before. */
  static void pointAlias(Life life, String alias) {
    var target = Json.object("collection_name", life.collection, "alias_name", alias);
    life.ensure(request(Json.object(CREATE, target)), () -> aliases(life).contains(alias));
    life.alias = alias;
  }

  private static Request request(JsonNode action) {
    return Route.ALIASES.at().patient().members("actions", List.of(action));
  }

  private static List<String> aliases(Life life) {
    return life.read(Route.LIST_ALIASES.at(life.collection)).findValuesAsText("alias_name");
  }

  /** Returns the weakest token that may write to the key. */
  static String writeToken(Life life, String key) {
    if (!life.traits.keyed()) {
      return token(life.address(), "prw");
    }
    var keys = Keys.TENANTS.contains(key) ? List.of(key, Keys.SHARED) : List.of(key);
    return tokenOfKeys(life.address(), keys);
  }

  /** Checks that tokens read what they should, and change nothing beyond their rights. */
  static void useTokens(Life life, Dice dice) {
    var key = dice.pick(life.model.writableKeys());
    var deletion =
        Route.DELETE.at(life.address()).body(Keys.select(key, Json.object("filter", Map.of())));
    var tokens = new ArrayList<String>();
    tokens.add(token(life.address(), "r"));
    tokens.add(token(life.newName(), "rw"));
    if (life.traits.keyed()) {
      tokens.add(tokenOfKeys(life.address(), List.of("other")));
    }
    life.insist(deletion.header(Rest.KEY_HEADER, dice.pick(tokens))).require(403);

    var own = life.model.keys.stream().filter(one -> !one.equals(Keys.SHARED)).toList();
    var keys = dice.some(own, 2);
    var token = keys.isEmpty() ? tokens.getFirst() : tokenOfKeys(life.address(), keys);
    if (!keys.isEmpty() || life.shards.movingTenant() == null) {
      var scroll = Route.SCROLL.at(life.address()).members("limit", Life.EVERYTHING);
      var found = Json.elements(life.read(scroll.header(Rest.KEY_HEADER, token)).path("points"));
      Violation.requireEqual(
          "a token reads other points",
          found.stream().map(life::placeOf).sorted().toList(),
          life.model.points.keySet().stream()
              .filter(place -> keys.isEmpty() || keys.contains(place.key()))
              .toList());
    }
  }

  /** Returns a token for one collection or alias. */
  private static String token(String collection, String access) {
    return sign(Json.object("collection", collection, "access", access));
  }

  /** Returns a token that reads and writes only these shard keys. */
  private static String tokenOfKeys(String collection, Collection<String> keys) {
    var bound = keys.stream().map(Keys::json).toList();
    return sign(Json.object("collection", collection, "access", "krw", "shard_keys", bound));
  }

  private static String sign(JsonNode access) {
    return JWT.create()
        .withPayload(Json.object("access", List.of(access)).toString())
        .sign(Algorithm.HMAC256(Servers.KEY));
  }
}
