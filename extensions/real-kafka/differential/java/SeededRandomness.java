package trial;

import java.nio.ByteBuffer;
import java.security.Provider;
import java.security.SecureRandomSpi;
import java.security.Security;
import java.util.Random;

/**
 * Deterministic random bytes. They fix topic and member ids, and with them the iteration order of
 * hash maps.
 */
public final class SeededRandomness extends SecureRandomSpi {
  private static final Random RANDOM = new Random();
  /** -1 if no number was dictated. */
  private static int dictated = -1;

  /** Must be called before anything requests random bytes. */
  static void install() {
    Provider provider = new Provider("trial", "1", "") {};
    provider.put("SecureRandom.Seeded", SeededRandomness.class.getName());
    Security.insertProviderAt(provider, 1);
  }

  static void restart() {
    RANDOM.setSeed(1);
    dictated = -1;
  }

  /** From now on, random bytes are zeros that end in this number, so both sides can predict a UUID. */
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
