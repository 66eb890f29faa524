package kafkatrial;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;

/**
 * Resolves DNS queries (RFC 1035) through {@link Names}, for libraries such as Netty that have a
 * custom resolver.
 */
final class NameServer {
  static final int PORT = 53;
  private static final short HEADER = 12, ADDRESS = 1, INTERNET = 1;
  private static final short FOUND = (short) 0x8180, NO_SUCH_NAME = (short) 0x8183;
  private static final short NAME_OF_THE_QUESTION = (short) (0xC000 | HEADER);
  private static final int SECONDS_VALID = 3600;
  /** Resolvers append the real machine's search domains to a name. Those queries must fail. */
  private static final List<String> SEARCHED = searchDomains();

  private NameServer() {}

  static ByteBuffer resolve(byte[] bytes) throws IOException {
    ByteBuffer query = ByteBuffer.wrap(bytes).position(HEADER);
    StringJoiner labels = new StringJoiner(".");
    for (int length; (length = query.get()) > 0; query.position(query.position() + length)) {
      labels.add(new String(bytes, query.position(), length, StandardCharsets.US_ASCII));
    }
    String name = labels.toString();
    boolean exists = SEARCHED.stream().noneMatch(domain -> name.endsWith("." + domain));
    short type = query.getShort(), network = query.getShort();
    boolean hasAnswer = exists && type == ADDRESS && network == INTERNET;
    ByteBuffer response = ByteBuffer.allocate(query.position() + 16);
    response.putShort(query.getShort(0)).putShort(exists ? FOUND : NO_SUCH_NAME);
    response.putShort((short) 1).putShort((short) (hasAnswer ? 1 : 0)).putInt(0);
    response.put(bytes, HEADER, query.position() - HEADER);
    if (hasAnswer) {
      response.putShort(NAME_OF_THE_QUESTION).putShort(ADDRESS).putShort(INTERNET).putInt(SECONDS_VALID);
      response.putShort((short) 4).put(Names.addressesOf(name)[0].getAddress());
    }
    return response.flip();
  }

  private static List<String> searchDomains() {
    try {
      return Files.readAllLines(Path.of("/etc/resolv.conf")).stream()
          .filter(line -> line.matches("(search|domain)\\s.*"))
          .flatMap(line -> Arrays.stream(line.split("\\.?(\\s+|$)")).skip(1))
          .toList();
    } catch (IOException e) {
      return List.of();
    }
  }
}
