package kafkatrial.changes;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.Arrays;
import kafkatrial.Machine;

/** Tells the simulation at once when changed code first runs in this process, so a kill loses nothing. */
public final class Probes {
  /** The output stream on which src/runtime/jvm/jvm.ts expects the number of a probe. */
  private static final int STREAM = 9;
  /** Null until the node starts, so the warm-up does not count. */
  private static MethodHandle print;
  /** Only one thread runs at a time. */
  private static boolean[] isReported = {};

  private Probes() {}

  static void start() throws Throwable {
    Method method = Machine.class.getDeclaredMethod("print", int.class, byte[].class);
    method.setAccessible(true);
    print = MethodHandles.lookup().unreflect(method);
    // Link the calls now, because loading classes takes virtual time.
    send(new byte[0]);
    isObserving();
  }

  public static void hit(int probe) throws Throwable {
    if (print == null || probe < isReported.length && isReported[probe] || isObserving()) return;
    if (probe >= isReported.length) isReported = Arrays.copyOf(isReported, 2 * probe + 1);
    isReported[probe] = true;
    send(new byte[] {(byte) (probe >> 24), (byte) (probe >> 16), (byte) (probe >> 8), (byte) probe});
  }

  public static void equal(int a, int b, int first) throws Throwable { hit(a == b ? first : first + 1); }

  public static void less(int a, int b, int first) throws Throwable { hit(a < b ? first : first + 1); }

  public static void greater(int a, int b, int first) throws Throwable { hit(a > b ? first : first + 1); }

  public static void same(Object a, Object b, int first) throws Throwable { hit(a == b ? first : first + 1); }

  /** Each case of a switch has three characters: the halves of its key, and its branch. The default is branch 0. */
  public static void select(int key, String cases, int first) throws Throwable {
    int branch = 0;
    for (int i = 0; i < cases.length(); i += 3) {
      if ((cases.charAt(i) << 16 | cases.charAt(i + 1)) == key) branch = cases.charAt(i + 2);
    }
    hit(first + branch);
  }

  /** An observer calls some of Kafka's methods while the agent holds the lock that a report needs. */
  private static boolean isObserving() {
    // A StackWalker would be interpreted in a restored JVM, whereas this is native code.
    for (StackTraceElement frame : new Throwable().getStackTrace()) {
      String method = frame.getMethodName();
      boolean isCallback = method.equals("report") || method.equals("starting");
      if (isCallback && frame.getClassName().startsWith("kafkatrial.")) return true;
    }
    return false;
  }

  private static void send(byte[] bytes) throws Throwable { print.invokeExact(STREAM, bytes); }
}
