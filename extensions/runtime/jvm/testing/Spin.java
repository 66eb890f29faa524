/** Reads the clock in a busy loop for ten seconds. */
public class Spin {
  public static void main(String[] words) {
    long end = System.nanoTime() + 10_000_000_000L;
    int looks = 0;
    while (System.nanoTime() < end) looks++;
    System.out.println(looks);
  }
}
