package io.sampo.node.cli;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Rejects an empty name, which would address another resource when it is put into a path. */
final class NameConverter implements ITypeConverter<String> {
  @Override
  public String convert(String name) {
    if (name.isEmpty()) {
      throw new TypeConversionException("the name is empty");
    }
    return name;
  }
}
