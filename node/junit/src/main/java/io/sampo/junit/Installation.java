package io.sampo.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.sampo.junit.process.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Provides what a server needs on this machine: the unpacked {@code sampo-server}, and a JDK. */
final class Installation {
  private static final String CACHE = "sampo.cache";
  private static final String JAVA_HOME = "sampo.java.home";
  private static final int JAVA = 25;
  private static final Pattern JAVA_VERSION = Pattern.compile("JAVA_VERSION=\"(\\d+)");

  private Installation() {}

  /** Returns the launcher. The first use of a build unpacks it into the cache. */
  static synchronized Path launcher() {
    if (System.getProperty("os.name").startsWith("Windows")) {
      throw new IllegalStateException("Sampo runs on Linux and macOS. On Windows, use WSL");
    }
    var cache = cache();
    try (var id = resource("id");
        var archive = resource("dist.tar")) {
      var home = cache.resolve(new String(id.readAllBytes(), UTF_8));
      if (!Files.exists(home)) {
        Files.createDirectories(cache);
        try (var lock = FileChannel.open(cache.resolve("lock"), CREATE, WRITE)) {
          lock.lock(); // another JVM may be unpacking
          if (!Files.exists(home)) {
            var unfinished = cache.resolve("unfinished");
            Shell.run("rm -rf \"$1\" && mkdir \"$1\" && tar -xof - -C \"$1\"", unfinished, archive);
            Files.move(unfinished, home);
          }
        }
      }
      return home.resolve("bin/sampo");
    } catch (IOException | UncheckedIOException e) {
      throw new IllegalStateException(
          "Cannot unpack Sampo into %s. The system property %s selects another folder: %s"
              .formatted(cache, CACHE, e),
          e);
    }
  }

  private static Path cache() {
    var base = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
    var usual = base.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(base);
    return property(CACHE).orElse(usual.resolve("sampo")).toAbsolutePath();
  }

  private static InputStream resource(String name) {
    var stream = Installation.class.getClassLoader().getResourceAsStream("io/sampo/server/" + name);
    if (stream == null) {
      throw new IllegalStateException(
          "The artifact io.sampo:sampo-server is not on the class path");
    }
    return stream;
  }

  /** Returns the JDK that the user has named, or else this one. If empty, the launcher searches. */
  static Optional<Path> jdk() {
    var named = property(JAVA_HOME);
    if (named.isPresent() && !isRecent(named.get())) {
      throw new IllegalStateException(
          "The system property %s is %s, which is not a JDK %s or newer"
              .formatted(JAVA_HOME, named.get(), JAVA));
    }
    return named.or(() -> property("java.home").filter(Installation::isRecent));
  }

  private static boolean isRecent(Path jdk) {
    try {
      var version = JAVA_VERSION.matcher(Files.readString(jdk.resolve("release")));
      return version.find()
          && Integer.parseInt(version.group(1)) >= JAVA
          && Files.isExecutable(jdk.resolve("bin/java"));
    } catch (IOException e) {
      return false;
    }
  }

  private static Optional<Path> property(String name) {
    return Optional.ofNullable(System.getProperty(name))
        .filter(value -> !value.isBlank())
        .map(value -> Path.of(value).toAbsolutePath());
  }
}
