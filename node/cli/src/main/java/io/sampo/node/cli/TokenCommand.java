package io.sampo.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.admin.AccessToken;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.AdminException.Kind;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.options.RightsOptions;
import io.sampo.node.cli.session.Session;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code sampo token} command. It signs a token locally, and prints it only after the server
 * has accepted it, so that a wrong key or setting shows here and not in the token's application.
 */
@Command(
    name = "token",
    description = {
      "Make an access token with limited rights.",
      "It is signed with the full-access key in --api-key-file or SAMPO_API_KEY. This command"
          + " refuses --api-key, which shows in the process list."
    })
final class TokenCommand extends ClientCommand {
  private static final Duration DEFAULT_LIFETIME = Duration.ofHours(1);
  private static final String PASS_THE_KEY =
      "Pass the server's service.api_key with --api-key-file or SAMPO_API_KEY.";

  @Mixin private RightsOptions rights = new RightsOptions();

  @Option(
      names = "--expires-in",
      paramLabel = "TIME",
      description = "Lifetime, such as 15m or 90d. Default: 1h")
  private @Nullable Duration lifetime;

  @Option(names = "--no-expiry", description = "Make a token that lasts as long as the key.")
  private boolean noExpiry;

  @Option(names = "--subject", paramLabel = "NAME", description = "A name for the audit log.")
  private @Nullable String subject;

  @Option(names = "--offline", description = "Do not try the token on the server.")
  private boolean offline;

  @Override
  CommandExitCode run(Session session) {
    var expiry = expiry();
    var content = new AccessToken(rights.claim(), expiry, subject);
    var token = content.sign(signingKey(session.client()));
    if (!offline) {
      checkKey(session.client());
      checkToken(session.client().withApiKey(token));
      for (var collection : rights.collections()) {
        warnOfUnknownNames(session, collection);
      }
    }
    session.note(expiry == null ? "The token never expires." : "Expires at " + expiry);
    return session.succeed(Map.of("token", token, "claims", content.claims()), token);
  }

  private @Nullable Instant expiry() {
    if (noExpiry && lifetime != null) {
      throw CommandFailure.usage("Both --expires-in and --no-expiry are given", "Use only one.");
    }
    var now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    return noExpiry ? null : now.plus(Objects.requireNonNullElse(lifetime, DEFAULT_LIFETIME));
  }

  private String signingKey(RestClient client) {
    if (isGiven("--api-key")) {
      throw CommandFailure.usage(
          "Other users can read --api-key in the process list", PASS_THE_KEY);
    }
    var key =
        client
            .apiKey()
            .orElseThrow(() -> CommandFailure.usage("There is no key to sign with", PASS_THE_KEY));
    if (AccessToken.isToken(key)) {
      throw CommandFailure.usage("A token cannot sign another token", PASS_THE_KEY);
    }
    return key;
  }

  private static void checkKey(RestClient client) {
    JsonNode access;
    try {
      access = client.get("/access");
    } catch (AdminException e) {
      throw e.kind() == Kind.DENIED
          ? new CommandFailure(CommandExitCode.DENIED, e.getMessage(), PASS_THE_KEY)
          : e.toFailure("Check --url, or sign without a server with --offline.");
    }
    if (!access.path("auth_required").asBoolean()) {
      throw CommandFailure.failed(
          "The server has no API key, so a token would restrict nothing",
          "Set service.api_key and service.jwt_rbac: true on every peer.");
    }
    if (!access.path("global").asText().equals("m")) {
      throw new CommandFailure(
          CommandExitCode.DENIED, "A read-only key cannot sign tokens", PASS_THE_KEY);
    }
  }

  private static void checkToken(RestClient holder) {
    try {
      holder.get("/access");
    } catch (AdminException e) {
      e.throwUnless(Kind.DENIED);
      throw CommandFailure.failed(
          "The server accepts the key, but not the token: " + e.getMessage(),
          "Set service.jwt_rbac: true on every peer. If it is set, check this machine's clock.");
    }
  }

  /** A token may name what is created later, so an unknown name is not an error. */
  private void warnOfUnknownNames(Session session, String collection) {
    var path = RestClient.collectionPath(collection);
    if (!session.client().get(path + "/exists").path("exists").asBoolean()) {
      session.warn("There is no collection or alias '%s' yet".formatted(collection));
    } else if (!rights.shardKeys().isEmpty()) {
      warnOfUnknownKeys(session, CollectionDefinition.read(session.client(), collection));
    }
  }

  private void warnOfUnknownKeys(Session session, CollectionDefinition collection) {
    if (!CollectionDefinition.hasCustomSharding(collection.config())) {
      session.warn(
          "Collection '%s' has no custom sharding, so a tenant cannot reach its points"
              .formatted(collection.name()));
      return;
    }
    var existing = collection.shardKeys().keySet().stream().map(JsonNode::toString).toList();
    for (var key : rights.shardKeys()) {
      if (!existing.contains(key.toString())) {
        session.warn("Collection '%s' has no shard key %s yet".formatted(collection.name(), key));
      }
    }
  }
}
