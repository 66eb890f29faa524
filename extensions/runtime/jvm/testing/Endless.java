/** Reports probe 7, and then never yields. */
public class Endless {
  public static void main(String[] words) throws Exception {
    var print = kafkatrial.Machine.class.getDeclaredMethod("print", int.class, byte[].class);
    print.setAccessible(true);
    print.invoke(null, 9, new byte[] {0, 0, 0, 7});
    while (true) {}
  }
}
