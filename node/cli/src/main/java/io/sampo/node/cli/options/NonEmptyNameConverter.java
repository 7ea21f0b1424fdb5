package io.sampo.node.cli.options;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Rejects an empty name in an option. In a URL path, an empty name would address the wrong
 * resource.
 */
public final class NonEmptyNameConverter implements ITypeConverter<String> {
  @Override
  public String convert(String name) {
    if (name.isEmpty()) {
      throw new TypeConversionException("the name is empty");
    }
    return name;
  }
}
