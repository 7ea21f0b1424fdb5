package io.sampo.cluster.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.keyless.ClientScope;
import io.sampo.runtime.keyless.KeylessClients;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeylessGuardTest {
  private static final KeylessClients PRIVATE = KeylessClients.of(ClientScope.PRIVATE);
  private static final List<String> ORIGINS = List.of("HTTPS://App.Example.com:443/");
  private static final KeylessGuard GUARD =
      KeylessGuard.of(PRIVATE, ORIGINS, "db.example.org", false);

  /** Returns the refusal of a request with headers such as {@code host=a origin=b}. */
  private static Optional<String> refusal(
      KeylessGuard guard, String client, String headers, boolean isHealthCheck) {
    var values = new HashMap<String, String>();
    for (var header : headers.split(" ")) {
      values.put(header.split("=")[0], header.split("=")[1]);
    }
    return guard.refusal(
        InetAddress.ofLiteral(client),
        name -> Optional.ofNullable(values.get(name)),
        isHealthCheck);
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, host=localhost:6333",
    "::1, host=[::1]:6333",
    "127.0.0.1, host=LOCALHOST.:6333",
    "127.0.0.1, host=host.docker.internal:6333",
    "127.0.0.1, host=db.example.org:6333",
    "127.0.0.1, host=app.example.com",
    "127.0.0.6, host=sampo.prod:6333",
    "10.0.0.2, host=vectors.example.net user-agent=python-client/1.19",
    "10.0.0.2, host=vectors.example.net accept-language=* sec-fetch-mode=cors",
    "10.0.0.2, host=vectors.example.net user-agent=Mozilla/5.0_PowerShell/7.5",
    "10.0.0.2, host=sampo.prod.svc.cluster.local:6333 user-agent=Mozilla/5.0",
    "10.0.0.2, host=10.0.0.1:6333 origin=http://10.0.0.1:6333",
    "10.0.0.2, host=qdrant:6333 origin=http://localhost:3000",
    "127.0.0.1, host=127.0.0.1:6333 origin=http://[::1]:8080 sec-fetch-site=cross-site",
    "127.0.0.1, host=localhost origin=tauri://localhost",
    "127.0.0.1, host=localhost origin=https://app.example.com sec-fetch-site=cross-site",
    "127.0.0.1, host=localhost sec-fetch-site=cross-site sec-fetch-mode=navigate",
    "10.0.0.2, host=sampo-rest origin=https://proxy.example.net:6333 sec-fetch-site=same-origin",
    "10.0.0.2, host=sampo-rest origin=https://proxy.example.net x-forwarded-host=proxy.example.net",
    "127.0.0.1, host=proxy.example.net x-forwarded-proto=https sec-fetch-site=none"
  })
  void servesProgramsAndOwnPages(String client, String headers) {
    assertThat(refusal(GUARD, client, headers, false)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, host=localhost origin=https://news.example.com",
    "127.0.0.1, host=localhost origin=null",
    "10.0.0.2, host=sampo-rest origin=http://news.example.com x-forwarded-host=news.example.com",
    "127.0.0.1, host=localhost origin=http://localhost.example.com",
    "127.0.0.1, host=localhost origin=http://notlocalhost",
    "127.0.0.1, host=localhost origin=http://127.0.0.1.example.com",
    "127.0.0.1, host=localhost origin=http://app.example.com",
    "127.0.0.1, host=localhost origin=https://app.example.com:8443",
    "10.0.0.2, host=10.0.0.1:6333 origin=http://10.0.0.1:8080 sec-fetch-site=same-site",
    "10.0.0.2, host=10.0.0.1:6333 origin=http://110.0.0.1:6333",
    "127.0.0.1, host=localhost sec-fetch-site=cross-site sec-fetch-mode=no-cors",
    "127.0.0.1, host=news.example.com:6333",
    "::1, host=news.example.com.",
    "127.0.0.1, host=localhost.example.com",
    "127.0.0.1, host=news.example.com x-forwarded-proto=https",
    "10.0.0.2, host=news.example.com user-agent=Mozilla/5.0",
    "10.0.0.2, host=news.example.com user-agent=PowerShell accept-language=*",
    "10.0.0.2, host=news.example.com origin=http://news.example.com sec-fetch-site=same-origin"
  })
  void refusesForeignPagesWithTheRemedy(String client, String headers) {
    assertThat(refusal(GUARD, client, headers, false).orElseThrow()).contains("API key");
  }

  @Test
  void healthCheckMayComeFromAnyAddressUnderAnyName() {
    var headers = "host=news.example.com user-agent=Mozilla/5.0";

    assertThat(refusal(GUARD, "203.0.113.9", headers, true)).isEmpty();
    assertThat(refusal(GUARD, "203.0.113.9", headers, false).orElseThrow())
        .contains("keyless_clients");
    assertThat(refusal(GUARD, "127.0.0.1", "origin=https://news.example.com", true)).isPresent();
  }

  @Test
  void certificateVouchesForTheNameButNotForThePage() {
    var guard = KeylessGuard.of(PRIVATE, List.of(), "::", true);

    assertThat(refusal(guard, "127.0.0.1", "host=db.example.net", false)).isEmpty();
    assertThat(refusal(guard, "127.0.0.1", "origin=https://news.example.com", false)).isPresent();
  }

  @Test
  void starAdmitsEveryPageButNoFurtherAddress() {
    var guard = KeylessGuard.of(PRIVATE, List.of("*"), "::", false);
    var headers = "host=db.example.net origin=https://news.example.com";

    assertThat(refusal(guard, "127.0.0.1", headers, false)).isEmpty();
    assertThat(refusal(guard, "203.0.113.9", headers, false)).isPresent();
  }
}
