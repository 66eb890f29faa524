package trial;

import java.nio.ByteBuffer;
import java.security.Provider;
import java.security.SecureRandomSpi;
import java.security.Security;
import java.util.Random;

/** Random bytes that are the same in every run: ids of topics and members, and with them the order of hash maps. */
public final class SeededRandomness extends SecureRandomSpi {
  private static final Random RANDOM = new Random();
  /** -1: none. */
  private static int dictated = -1;

  /** Before anything asks for random bytes. */
  static void install() {
    Provider provider = new Provider("trial", "1", "") {};
    provider.put("SecureRandom.Seeded", SeededRandomness.class.getName());
    Security.insertProviderAt(provider, 1);
  }

  static void restart() {
    RANDOM.setSeed(1);
    dictated = -1;
  }

  /** From now on the bytes are zeros with this number at their end: both sides can tell what a UUID will be. */
  public static void dictate(int number) {
    dictated = number;
  }

  @Override
  protected void engineSetSeed(byte[] seed) {}

  @Override
  protected void engineNextBytes(byte[] bytes) {
    if (dictated < 0) RANDOM.nextBytes(bytes);
    else ByteBuffer.wrap(bytes).put(new byte[bytes.length - Integer.BYTES]).putInt(dictated);
  }

  @Override
  protected byte[] engineGenerateSeed(int count) {
    byte[] bytes = new byte[count];
    RANDOM.nextBytes(bytes);
    return bytes;
  }
}
