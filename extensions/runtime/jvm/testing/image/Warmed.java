import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import kafkatrial.Image;

/** Serves as a warm-up and as the restored program. Its first argument selects what it does. */
public final class Warmed {
  private static final Random STATIC_RANDOM = new Random(1);
  private static int runs;

  public static void main(String[] arguments) throws Exception {
    runs++;
    switch (arguments[0]) {
      case "warm-up" -> countAccepted();
      case "fail" -> throw new IllegalStateException("broken on purpose");
      case "hang" -> Thread.sleep(Long.MAX_VALUE);
      case "redefine" -> {
        Image.redefine(new Class<?>[] {Decision.class}, new byte[][] {Files.readAllBytes(Path.of(arguments[1]))});
        System.out.println("accepted " + countAccepted());
      }
      default -> report();
    }
  }

  private static void report() throws Exception {
    Thread thread = new Thread(() -> System.out.println("run " + runs + " " + System.getProperty("color")));
    thread.start();
    thread.join();
    System.out.println("accepted " + countAccepted());
    System.out.println("random " + STATIC_RANDOM.nextLong());
  }

  /** Runs long enough for the JIT to inline the decision. */
  private static int countAccepted() {
    int count = 0;
    for (int i = 0; i < 1_000_000; i++) count += Decision.accepts(i % 10) ? 1 : 0;
    return count;
  }
}
