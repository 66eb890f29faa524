package trial;

import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/** A clock that advances only when a step tells it to. */
public final class ManualClock implements Time {
  public long nanos = 0;

  public void pass(long ms) {
    nanos += ms * 1_000_000;
  }

  @Override
  public long milliseconds() {
    return nanos / 1_000_000;
  }

  @Override
  public long hiResClockMs() {
    return nanos / 1_000_000;
  }

  @Override
  public long nanoseconds() {
    return nanos;
  }

  @Override
  public void sleep(long ms) {
    pass(ms);
  }

  @Override
  public void waitObject(Object object, Supplier<Boolean> condition, long deadline) {
    throw new UnsupportedOperationException();
  }
}
