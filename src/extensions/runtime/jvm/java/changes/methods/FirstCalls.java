package kafkatrial.changes;

import java.util.BitSet;

/** Passes the first call of each method in a process on to {@link Probes}. */
public final class FirstCalls {
  /** Null until the node starts, so the warm-up does not count. */
  private static BitSet called;

  private FirstCalls() {}

  static void start() { called = new BitSet(); }

  public static void hit(int probe) throws Throwable {
    if (called == null || called.get(probe)) return;
    called.set(probe);
    if (!isObserving()) Probes.hit(probe);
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
}
