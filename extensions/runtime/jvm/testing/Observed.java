import java.util.Optional;
import kafkatrial.FieldPath;
import kafkatrial.Observer;
import kafkatrial.Watch;

/** Counts slowly and prints the time. With an argument, an observer reports the field at that path. */
public final class Observed {
  private Optional<Integer> count = Optional.empty();

  public static void main(String[] arguments) throws InterruptedException {
    Observed program = new Observed();
    Reporter reporter = new Reporter(program, new FieldPath(arguments.length > 0 ? arguments[0] : "count"));
    if (arguments.length > 0) reporter.install();
    for (int value : new int[] {1, 1, 2}) {
      if (program.count.orElse(0) != value) program.count = Optional.of(value);
      System.out.println(System.nanoTime());
      Thread.sleep(10);
    }
  }

  private static final class Reporter extends Observer {
    private final Watch watch;
    private String text;

    Reporter(Observed program, FieldPath path) {
      watch = new Watch() {
        @Override protected void read() { text = Long.toString(number(program, path, -1)); }
      };
    }

    @Override protected byte[] report() {
      text = null;
      // This costs no virtual time.
      System.nanoTime();
      try {
        watch.refresh();
      } catch (FieldPath.Missing e) {
        text = e.getMessage();
      }
      return text == null ? null : text.getBytes();
    }

    @Override protected void starting(Thread thread) {}
  }
}
