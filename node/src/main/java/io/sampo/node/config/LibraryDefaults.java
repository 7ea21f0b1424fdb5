package io.sampo.node.config;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Optional;
import java.util.Set;

/**
 * The defaults of all libraries, from one file of JSON that the build has put together. To read
 * them in the jars, with their comments, takes many times as long, at each start; without that file
 * they are read there.
 */
public final class LibraryDefaults {
  /** Names the file; set by the launcher. */
  private static final Optional<Path> FILE =
      Optional.ofNullable(System.getProperty("sampo.defaults"))
          .map(Path::of)
          .filter(Files::isReadable);

  private static final ClassLoader LOADER =
      FILE.isPresent() ? new Sparing() : LibraryDefaults.class.getClassLoader();

  private LibraryDefaults() {}

  /** For actor systems that are given what {@link #load} returns. */
  static ClassLoader loader() {
    return LOADER;
  }

  /** System properties over {@code application.conf} over the defaults. */
  static Config load() {
    var own = ConfigFactory.load(LOADER);
    return FILE.map(file -> own.withFallback(read(file))).orElse(own);
  }

  /** By Jackson, which every start needs anyway, and which takes a fraction of HOCON's time. */
  private static ConfigValue read(Path file) {
    try {
      return ConfigValueFactory.fromAnyRef(
          new ObjectMapper().readValue(file.toFile(), Object.class), file.toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Finds neither defaults nor manifests. Each actor system would read those of all jars, to check
   * what the build has settled.
   */
  private static final class Sparing extends ClassLoader {
    private static final Set<String> SPARED = Set.of("reference.conf", "META-INF/MANIFEST.MF");

    Sparing() {
      super(LibraryDefaults.class.getClassLoader());
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
      return SPARED.contains(name) ? Collections.emptyEnumeration() : super.getResources(name);
    }
  }

  /**
   * Writes that file, from the jars in the class path. Run by the build alone.
   *
   * @param arguments the file
   */
  public static void main(String[] arguments) throws IOException {
    var defaults = ConfigFactory.parseResources("reference.conf").resolve();
    Files.writeString(Path.of(arguments[0]), defaults.root().render(ConfigRenderOptions.concise()));
  }
}
