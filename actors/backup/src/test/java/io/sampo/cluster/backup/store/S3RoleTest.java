package io.sampo.cluster.backup.store;

import static io.sampo.cluster.backup.store.ScriptedServer.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.storage.model.RejectedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests credentials from roles. Every endpoint that the SDK could use is a mock on loopback. */
@Timeout(60)
class S3RoleTest {
  private static final String FUTURE = "2999-01-01T00:00:00Z";
  private static final String JSON =
      """
      {"AccessKeyId": "role-key", "SecretAccessKey": "s", "Token": "role-token", "Expiration": "%s"}
      """
          .formatted(FUTURE);

  @TempDir Path folder;
  private final Properties original = (Properties) System.getProperties().clone();

  @AfterEach
  void restoreProperties() {
    System.setProperties(original);
  }

  /** Starts a credentials service. System properties override the machine's AWS variables. */
  private static ScriptedServer issuer(HttpHandler... responses) throws IOException {
    var server = new ScriptedServer(responses);
    System.setProperty("aws.ec2MetadataServiceEndpoint", server.url().toString());
    System.setProperty("aws.disableEc2Metadata", "false");
    System.setProperty("aws.containerServiceEndpoint", server.url().toString());
    System.setProperty("aws.containerCredentialsFullUri", server.url() + "/credentials");
    System.setProperty("aws.containerAuthorizationToken", "pod-token");
    return server;
  }

  private static HttpHandler assumedRole(String token, String expiration) {
    return reply(
        200,
        """
        <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
          <AccessKeyId>role-key</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
          <SessionToken>%s</SessionToken><Expiration>%s</Expiration>
        </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
        """
            .formatted(token, expiration));
  }

  private S3Credentials webIdentity(ScriptedServer sts) {
    return new S3Credentials.WebIdentity(
        "arn:aws:iam::1:role/backups", folder.resolve("token"), "sampo", Optional.of(sts.url()));
  }

  /** Sends requests until two have carried the current session token, and returns all tokens. */
  private static List<String> tokensSent(S3Credentials credentials) throws IOException {
    try (var bucket = new ScriptedServer(reply(204, ""))) {
      var store =
          new S3BucketSettings(
                  "b",
                  "",
                  "us-east-1",
                  credentials,
                  Optional.of(bucket.url()),
                  false,
                  S3Encryption.DEFAULT)
              .open(HttpConnector.DEFAULT, S3ClientFactory.FIRST_BACKOFF, _ -> {});
      while (Collections.frequency(bucket.headers("X-Amz-Security-Token"), "role-token") < 2) {
        store.remove("a");
      }
      assertThat(bucket.headers("Authorization"))
          .allMatch(header -> header.contains("Credential=role-key/"));
      return bucket.headers("X-Amz-Security-Token");
    }
  }

  @Test
  void aWebIdentityIsExchangedAgainBeforeItsCredentialsExpire() throws IOException {
    Files.writeString(folder.resolve("token"), "oidc");
    var soon = Instant.now().plusSeconds(55).toString();
    try (var sts = issuer(assumedRole("old", soon), assumedRole("role-token", FUTURE))) {
      assertThat(tokensSent(webIdentity(sts))).endsWith("role-token");
      assertThat(sts.requests()).hasSize(2);
    }
  }

  @Test
  void aContainerPresentsItsTokenOnce() throws IOException {
    try (var agent = issuer(reply(200, JSON))) {
      assertThat(tokensSent(new S3Credentials.ContainerRole())).containsOnly("role-token");
      assertThat(agent.headers("Authorization")).containsExactly("pod-token");
    }
  }

  @Test
  void anInstanceUsesASessionWithItsMetadataService() throws IOException {
    try (var metadata = issuer(reply(200, "session"), reply(200, "backups"), reply(200, JSON))) {
      assertThat(tokensSent(new S3Credentials.InstanceRole(Optional.of(metadata.url()))))
          .containsOnly("role-token");
      assertThat(metadata.headers("x-aws-ec2-metadata-token"))
          .containsExactly("null", "session", "session");
    }
  }

  @Test
  void aFailingRoleIsNamedAndNoOtherIsTried() throws IOException {
    try (var others = issuer(reply(200, JSON))) {
      assertThatThrownBy(() -> tokensSent(webIdentity(others)))
          .isInstanceOf(RejectedException.class)
          .hasMessageContainingAll("role/backups", folder.resolve("token").toString());
      assertThat(others.requests()).isEmpty();
    }
  }

  /** Returns more failures than the SDK retries by itself, and then a response. */
  private static HttpHandler[] afterOutage(HttpHandler response) {
    return Stream.concat(Collections.nCopies(6, reply(503, "")).stream(), Stream.of(response))
        .toArray(HttpHandler[]::new);
  }

  @Test
  void anOutageOfTheTokenServiceIsRetried() throws IOException {
    Files.writeString(folder.resolve("token"), "oidc");
    try (var sts = issuer(afterOutage(assumedRole("role-token", FUTURE)))) {
      assertThat(tokensSent(webIdentity(sts))).containsOnly("role-token");
    }
    try (var _ = issuer(afterOutage(reply(200, JSON)))) {
      assertThat(tokensSent(new S3Credentials.ContainerRole())).containsOnly("role-token");
    }
  }
}
