package kafkatrial;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Redefines classes in a restored JVM, and saves an image whose processes start like those of its parent: with
 * the same clock, threads, random generators and identity hashes. It takes the place of {@link Image#main}.
 */
public final class SameStart {
  /** A restored clock starts at the next multiple of this. See resumeThreads in the agent. */
  private static final long GRID_NANOS = 1L << 30;
  private static final long RANDOM_MASK = (1L << 48) - 1;

  private SameStart() {}

  /** The arguments are the jar of redefined classes, the library of {@link IdentityHashes}, and the wall clock at time 0. */
  public static void main(String[] arguments) throws Throwable {
    // With the clock set back, this thread's time slice does not end, so no other thread runs.
    long sinceRestore = (System.currentTimeMillis() - Long.parseLong(arguments[2])) * 1_000_000;
    Machine.spend(-sinceRestore - GRID_NANOS / 2);
    Random[] generators = (Random[]) call(Image.class, "instancesOf", Random.class);
    toggleSeed(generators);
    IdentityHashes.load(arguments[1]);
    int hashes = IdentityHashes.inImage();
    loadClassesOf(arguments[0]);
    call(Class.forName("kafkatrial.changes.Redefiner"), "main", (Object) arguments);
    call(Class.forName("kafkatrial.changes.Probes"), "start");
    List<?> hooks = (List<?>) read(Image.class, "HOOKS", null);
    call(Image.class, "zeroFreeHeap");

    List<String> commandLine = List.of((String[]) call(Image.class, "save"));
    toggleSeed(generators);
    IdentityHashes.set(hashes);
    SeededRandomness.reseed(Machine.seed(), new Random[0]);
    Names.read(Path.of("../hosts"));
    @SuppressWarnings("unchecked")
    List<String> command = (List<String>) call(Image.class, "applyOptions", commandLine);
    for (Object hook : hooks) ((Image.Hook) hook).restored(command);
    call(Image.class, "run", command);
  }

  /** {@link SeededRandomness#reseed} mixes in the process's seed with XOR, so this removes it or adds it. */
  private static void toggleSeed(Random[] generators) throws ReflectiveOperationException {
    long mixed = Machine.seed() * (long) read(SeededRandomness.class, "GOLDEN_RATIO", null);
    for (Random generator : generators) {
      if (generator instanceof SecureRandom || generator instanceof ThreadLocalRandom) continue;
      AtomicLong state = (AtomicLong) read(Random.class, "seed", generator);
      state.set((state.get() ^ mixed) & RANDOM_MASK);
    }
  }

  /** Loading a new class during a trial would use up identity hashes. */
  private static void loadClassesOf(String path) throws Exception {
    try (ZipFile jar = new ZipFile(path)) {
      for (ZipEntry entry : Collections.list(jar.entries())) {
        String file = entry.getName();
        if (!file.endsWith(".class")) continue;
        try {
          Class.forName(file.substring(0, file.lastIndexOf('.')).replace('/', '.'), false, SameStart.class.getClassLoader());
        } catch (LinkageError e) {
          // The class needs a dependency that the nodes lack.
        }
      }
    }
  }

  private static Object read(Class<?> owner, String name, Object instance) throws ReflectiveOperationException {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return field.get(instance);
  }

  private static Object call(Class<?> owner, String name, Object... arguments) throws Throwable {
    for (Method method : owner.getDeclaredMethods()) {
      if (!method.getName().equals(name)) continue;
      method.setAccessible(true);
      try {
        return method.invoke(null, arguments);
      } catch (InvocationTargetException e) {
        throw e.getCause();
      }
    }
    throw new NoSuchMethodException(name);
  }
}
