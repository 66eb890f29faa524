package kafkatrial.changes;

import java.util.BitSet;
import kafkatrial.Observer;

/** Passes the first call of each method in a process on to {@link Probes}. */
public final class FirstCalls {
  private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
  /** Null until the node starts, so the warm-up does not count. */
  private static BitSet called;

  // Link the walk during the warm-up, so that no node has to.
  static { isObserving(); }

  private FirstCalls() {}

  static void start() { called = new BitSet(); }

  public static void hit(int probe) throws Throwable {
    if (called == null || called.get(probe)) return;
    called.set(probe);
    if (!isObserving()) Probes.hit(probe);
  }

  /** An observer calls some of Kafka's methods while the agent holds the lock that a report needs. */
  private static boolean isObserving() {
    return STACK.walk(frames -> frames.anyMatch(frame -> Observer.class.isAssignableFrom(frame.getDeclaringClass())));
  }
}
