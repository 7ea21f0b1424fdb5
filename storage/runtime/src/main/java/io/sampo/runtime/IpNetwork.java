package io.sampo.runtime;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Pattern;

/** The addresses whose first {@code prefixBits} bits are those of {@code base}. */
public record IpNetwork(InetAddress base, int prefixBits) {
  /** The JDK reads {@code 10.1} as 10.0.0.1, where a person means 10.1.0.0. */
  private static final Pattern ABBREVIATED = Pattern.compile("\\d+(\\.\\d+){0,2}");

  /** Parses CIDR notation, or a single address. Resolves no names. */
  public static Optional<IpNetwork> parse(String text) {
    var parts = text.split("/(?=\\d{1,3}$)", 2);
    return parseAddress(parts[0])
        .filter(_ -> !ABBREVIATED.matcher(parts[0]).matches())
        .map(base -> parts.length == 1 ? of(base) : new IpNetwork(base, Integer.parseInt(parts[1])))
        .filter(network -> network.prefixBits <= bitsOf(network.base));
  }

  /** Parses an IPv4 or IPv6 address, and returns empty for a name. */
  public static Optional<InetAddress> parseAddress(String text) {
    try {
      return Optional.of(InetAddress.ofLiteral(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Returns the network that has only this address. */
  public static IpNetwork of(InetAddress address) {
    return new IpNetwork(address, bitsOf(address));
  }

  public boolean contains(InetAddress address) {
    var difference =
        new BigInteger(1, base.getAddress()).xor(new BigInteger(1, address.getAddress()));
    return bitsOf(base) == bitsOf(address) && difference.bitLength() <= bitsOf(base) - prefixBits;
  }

  private static int bitsOf(InetAddress address) {
    return address.getAddress().length * Byte.SIZE;
  }

  @Override
  public String toString() {
    return base.getHostAddress() + "/" + prefixBits;
  }
}
