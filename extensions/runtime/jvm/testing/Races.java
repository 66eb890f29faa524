/** Has a race that never shows if threads run on time and in the order in which they became runnable. */
public class Races {
  static volatile boolean isLoaded;

  public static void main(String[] arguments) throws Exception {
    long headStart = Long.parseLong(arguments[0]);
    Thread loader = new Thread(() -> isLoaded = true, "loader");
    Thread reader = new Thread(() -> System.out.println(isLoaded ? "loaded" : "not loaded"), "reader");
    loader.start();
    if (headStart > 0) Thread.sleep(headStart);
    reader.start();
  }
}
