import java.util.List;
import java.util.concurrent.ExecutorService;
import kafkatrial.FieldPath;
import kafkatrial.Watch;

/**
 * Stops the workers of thread pools that a server has abandoned. They ignore interrupts. ZooKeeper 3.6.0 to 3.6.3
 * and 3.7.0 abandon a pool whenever a server of an ensemble shuts down (ZOOKEEPER-4309).
 */
final class ThreadPools {
  /** The way from a worker thread to its pool, before and since Java 19. */
  private static final List<FieldPath> POOL = List.of(new FieldPath("target?.this$0?"), new FieldPath("holder?.task.this$0?"));
  private static final long STOP_MILLIS = 30_000;

  private ThreadPools() {}

  /** Shuts down the pools of these threads. Throws IllegalStateException if `survivor` still does not stop. */
  static void shutDown(List<Thread> threads, Thread survivor) throws InterruptedException {
    Watch fields = new Watch();
    for (Thread thread : threads) {
      if (thread.isDaemon()) continue;
      for (FieldPath path : POOL) if (fields.object(thread, path) instanceof ExecutorService pool) pool.shutdownNow();
    }
    survivor.join(STOP_MILLIS);
    if (survivor.isAlive()) throw new IllegalStateException("the thread " + survivor.getName() + " does not stop");
  }
}
