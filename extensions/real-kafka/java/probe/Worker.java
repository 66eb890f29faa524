package kafkatrial.probe;

import kafkatrial.FieldPath;
import kafkatrial.Watch;

/** Reports a ShutdownableThread that ends without being asked to. These run the fetchers, the cleaner and Raft. */
final class Worker extends Watch {
  private static final FieldPath UNTIL_COMPLETE = new FieldPath("shutdownComplete.sync.state"),
      UNTIL_INITIATED = new FieldPath("shutdownInitiated.sync.state");

  private final Thread thread;

  Worker(Thread thread) { this.thread = thread; }

  @Override protected void read() {
    if (number(thread, UNTIL_COMPLETE, 0) > 0) return;
    if (number(thread, UNTIL_INITIATED, 0) > 0) Probe.line("died").append(thread.getName());
    close();
  }
}
