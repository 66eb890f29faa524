import java.util.Optional;
import kafkatrial.FieldPath;
import kafkatrial.Watch;

/** Exercises the code that ../probe runs in every turn, because a restored JVM compiles nothing. */
final class Watches extends Watch {
  private static final int REPETITIONS = 2000;
  private static final FieldPath NUMBER = new FieldPath("boxed.value?.value"), COUNT = new FieldPath("count|other"),
      IS_ODD = new FieldPath("isOdd");

  private Optional<Integer> boxed = Optional.empty();
  private long count;
  private boolean isOdd;
  private final Object[] table = {this};
  private byte[] text;

  static void run() {
    for (int i = 0; i < REPETITIONS; i++) {
      Watches parent = new Watches(), child = new Watches();
      parent.add(child);
      parent.refresh();
      child.boxed = Optional.of(i);
      child.count = i;
      child.isOdd = i % 2 == 1;
      parent.refresh();
      child.invalidate();
      child.close();
      parent.refresh();
    }
  }

  @Override protected void read() {
    StringBuilder line = new StringBuilder().append(object(this, new FieldPath("boxed"))).append(' ');
    text = line.append(number(this, NUMBER, 0) + number(this, COUNT, 0) + number(this, IS_ODD, 0)).substring(1).getBytes();
    line.setLength(0);
    element(table, 0);
  }
}
