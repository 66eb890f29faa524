package trial;

import java.util.Comparator;
import java.util.PriorityQueue;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;

/**
 * Runs each task when it is due. Canceled tasks also run, because a coordinator's tasks check
 * whether they still apply.
 */
public final class ManualTimer implements Timer {
  private record Due(long at, long order, Runnable task) {}

  public final ManualClock clock = new ManualClock();
  private final PriorityQueue<Due> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Due::at).thenComparingLong(Due::order));
  private long order = 0;

  public void after(long ms, Runnable task) {
    tasks.add(new Due(clock.milliseconds() + ms, order++, task));
  }

  @Override
  public void add(TimerTask task) {
    after(task.delayMs, task);
  }

  @Override
  public boolean advanceClock(long ms) {
    long end = clock.milliseconds() + ms;
    while (!tasks.isEmpty() && tasks.peek().at <= end) {
      Due due = tasks.poll();
      clock.pass(due.at - clock.milliseconds());
      due.task.run();
    }
    clock.pass(end - clock.milliseconds());
    return true;
  }

  @Override
  public int size() {
    return tasks.size();
  }

  @Override
  public void close() {
    tasks.clear();
  }
}
