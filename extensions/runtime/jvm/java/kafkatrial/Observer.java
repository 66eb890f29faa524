package kafkatrial;

/**
 * Reports a program's state to the simulator. Its methods run while all of the program's threads are
 * stopped, possibly holding locks. They must not take a lock, block, wake a thread or throw.
 */
public abstract class Observer {
  /** Makes this the JVM's only observer. */
  public final native void install();

  /** Called at the end of each turn. Returns the report, or null if there is nothing to report. */
  protected abstract byte[] report();

  /** Called just before one of the program's threads starts. */
  protected abstract void starting(Thread thread);
}
