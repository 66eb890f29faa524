package kafkatrial;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Resolves host names. Every name gets an address, and an unknown host fails only when connecting. */
final class Names {
  private static final Map<String, byte[]> ADDRESSES = new HashMap<>();
  private static final Map<Integer, String> NAMES = new HashMap<>();
  private static int unknown;

  private Names() {}

  /** Reads a file with one `address name` pair per line. */
  static void read(Path file) throws IOException {
    for (String line : Files.readAllLines(file)) {
      String[] words = line.split(" ");
      add(words[1], InetAddress.getByName(words[0]).getAddress());
    }
  }

  private static void add(String name, byte[] address) {
    ADDRESSES.put(name, address);
    NAMES.putIfAbsent(keyOf(address), name);
  }

  private static int keyOf(byte[] address) {
    return (address[0] & 255) << 24 | (address[1] & 255) << 16 | (address[2] & 255) << 8 | address[3] & 255;
  }

  /** Called by the agent. */
  static synchronized InetAddress[] addressesOf(String host) throws UnknownHostException {
    String name = host.toLowerCase(java.util.Locale.ROOT);
    if (!ADDRESSES.containsKey(name)) {
      int next = ++unknown;
      add(name, new byte[] {(byte) 198, 18, (byte) (next >> 8), (byte) next});
    }
    return new InetAddress[] {InetAddress.getByAddress(host, ADDRESSES.get(name))};
  }

  /** Called by the agent. */
  static synchronized String nameOf(byte[] address) throws UnknownHostException {
    String name = NAMES.get(keyOf(address));
    if (name == null) throw new UnknownHostException();
    return name;
  }

  /** Returns the host as the simulator identifies it: by name, if it has one. */
  static synchronized String hostOf(InetAddress address) {
    byte[] bytes = address.getAddress();
    String name = bytes.length == 4 ? NAMES.get(keyOf(bytes)) : null;
    return name != null ? name : address.getHostAddress();
  }
}
