package kafkatrial;

import java.lang.reflect.Field;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.SecureRandomSpi;
import java.security.Security;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Seeds all of Java's random number generators from the trial's seed. */
final class SeededRandomness {
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private SeededRandomness() {}

  /** The agent has opened both packages for reflection. */
  static void seed(long seed) throws Exception {
        seedSources(seed);
    Security.insertProviderAt(new Seeded(), 1);
    Security.setProperty("securerandom.strongAlgorithms", "NativePRNG:Seeded");
  }

  /**
   * Seeds a JVM that was restored from an image. Its existing generators would otherwise produce the
   * same numbers on every machine. Each is seeded from its own state, so their order is irrelevant.
   */
  static void reseed(long seed, Random[] generators) throws Exception {
    for (Random one : generators) {
      if (one instanceof SecureRandom || one instanceof ThreadLocalRandom) continue;
      one.setSeed(one.nextLong() ^ seed * GOLDEN_RATIO);
    }
    seedSources(seed);
  }

  private static void seedSources(long seed) throws Exception {
    // These were seeded from the real clock during JVM startup.
    set(ThreadLocalRandom.class, "seeder", seed * GOLDEN_RATIO);
    set(Random.class, "seedUniquifier", seed ^ 8682522807148012L);
    SeededRandom.source = new Random(seed);
  }

  private static void set(Class<?> owner, String name, long value) throws Exception {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    ((AtomicLong) field.get(null)).set(value);
  }

  static final class Seeded extends Provider {
    Seeded() {
      super("Seeded", "1", "random numbers of the simulation");
      for (String name : new String[] {"NativePRNG", "NativePRNGNonBlocking", "NativePRNGBlocking", "SHA1PRNG", "DRBG"})
        put("SecureRandom." + name, SeededRandom.class.getName());
    }
  }

  public static final class SeededRandom extends SecureRandomSpi {
    static Random source;

    @Override protected void engineSetSeed(byte[] seed) {}
    @Override protected void engineNextBytes(byte[] bytes) { source.nextBytes(bytes); }
    @Override protected byte[] engineGenerateSeed(int length) {
      byte[] bytes = new byte[length];
      source.nextBytes(bytes);
      return bytes;
    }
  }
}
