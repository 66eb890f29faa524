package kafkatrial;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Runs a warm-up and saves this JVM as an image. Each process that is restored from the image runs a
 * command line of its own: {@code [-Dname=value | -cp JAR]... MAIN ARGUMENT...}.
 */
public final class Image {
  /** Long enough for caches with a timeout, such as the one for host names, to expire. */
  private static final long SETTLE_MILLIS = 60_000;
  /** The output stream on which ../../loopback.ts expects progress. */
  private static final int PROGRESS = 3;
  private static final List<Hook> HOOKS = new ArrayList<>();
  private static byte[] filler;

  private Image() {}

  /** Repeats the work that a fresh JVM does in static initializers. */
  public interface Hook {
    /** {@code command} is the main class and its arguments. */
    void restored(List<String> command) throws Exception;
  }

  /** Exits, and returns in each restored process with its command line. */
  private static native String[] save();
  private static native <T> T[] instancesOf(Class<T> type);
  private static native void awaitCompiler();
  private static native void setFlag(String name, long value);
  private static native void addJar(String path);

  /**
   * Replaces the method bodies of classes in this process only. Code that was compiled from the old ones
   * is discarded. Fields, signatures and the results of static initializers cannot change. Each call
   * walks all classes and all compiled code, so pass every class in one call.
   */
  public static native void redefine(Class<?>[] targets, byte[][] classFiles);

  /** Registers a hook that runs in each restored process, before its main class. */
  public static void onRestore(Hook hook) { HOOKS.add(hook); }

  public static void reportProgress(int percent) {
    Machine.print(PROGRESS, Integer.toString(percent).getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Ends the first phase of a warm-up, in which hot methods are optimized. From now on, every method
   * that runs is compiled without profiling, whose counters would dirty the pages of the image.
   */
  public static void stopProfiling() {
    awaitCompiler();
    setFlag("TieredStopAtLevel", 1);
    setFlag("Tier0InvokeNotifyFreqLog", 2);
    setFlag("Tier3InvocationThreshold", 4);
    setFlag("Tier3MinInvocationThreshold", 2);
    setFlag("Tier3CompileThreshold", 200);
    setFlag("Tier4InvocationThreshold", 1);
    setFlag("Tier4MinInvocationThreshold", 1);
  }

  /** Ends the second phase. The warm-up should run once more, which links the calls in compiled code. */
  public static void stopCompiling() {
    for (String counter : List.of("Invocation", "MinInvocation", "Compile", "BackEdge")) {
      setFlag("Tier3" + counter + "Threshold", Integer.MAX_VALUE);
      setFlag("Tier4" + counter + "Threshold", Integer.MAX_VALUE);
    }
    // A class that is loaded or redefined later stays interpreted, so it need not ask for the compiler.
    setFlag("Tier0InvokeNotifyFreqLog", 20);
    awaitCompiler();
  }

  /** The arguments are the warm-up's main class and its arguments. */
  public static void main(String[] warmUp) throws Throwable {
    warmUp(List.of(warmUp));
    Thread.sleep(SETTLE_MILLIS);
    System.gc();
    Random[] generators = instancesOf(Random.class);
    zeroFreeHeap();
    List<String> arguments = List.of(save());
    SeededRandomness.reseed(Machine.seed(), generators);
    Names.read(Path.of("../hosts"));
    List<String> command = applyOptions(arguments);
    for (Hook hook : HOOKS) hook.restored(command);
    run(command);
  }

  /** Uses another thread, so that the main thread's ThreadLocalRandom is seeded after the restore. */
  private static void warmUp(List<String> command) throws InterruptedException {
    Thread thread = new Thread(() -> {
      try {
        run(command);
      } catch (Throwable failure) {
        failure.printStackTrace();
        Runtime.getRuntime().halt(1);
      }
    }, "warm-up");
    thread.start();
    thread.join();
  }

  /** Returns the arguments after the options. */
  private static List<String> applyOptions(List<String> arguments) {
    int at = 0;
    while (arguments.get(at).startsWith("-")) {
      String option = arguments.get(at++);
      int equals = option.indexOf('=');
      if (option.equals("-cp")) addJar(arguments.get(at++));
      else if (option.startsWith("-D") && equals > 0) System.setProperty(option.substring(2, equals), option.substring(equals + 1));
      else throw new IllegalArgumentException(option + " cannot be changed in a restored JVM");
    }
    return arguments.subList(at, arguments.size());
  }

  private static void run(List<String> command) throws Throwable {
    String[] arguments = command.subList(1, command.size()).toArray(new String[0]);
    MethodType type = MethodType.methodType(void.class, String[].class);
    MethodHandles.lookup().findStatic(Class.forName(command.get(0)), "main", type).invokeExact(arguments);
  }

  /** Empty pages are not stored, and they cost a restored process less than copies do. */
  private static void zeroFreeHeap() {
    final int reserve = 1 << 19;
    for (String name : List.of("Tenured Gen", "Eden Space")) {
      System.gc();
      for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
        long free = pool.getUsage().getCommitted() - pool.getUsage().getUsed();
        if (pool.getName().equals(name) && free > reserve) filler = new byte[(int) free - reserve];
      }
      filler = null;
    }
    System.gc();
  }

  /** A program that does nothing, for testing whether an image can be saved and restored. */
  public static final class Probe {
    private Probe() {}

    public static void main(String[] arguments) throws InterruptedException {
      Thread thread = new Thread();
      thread.start();
      thread.join();
    }
  }
}
