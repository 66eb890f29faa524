import java.io.File;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.TreeMap;

/** Prints what it can see of its host. */
public class Probe {
  public static void main(String[] args) throws Exception {
    new TreeMap<>(System.getProperties()).entrySet().forEach(System.out::println);
    System.out.println(System.getenv());
    var library = Probe.class.getResource("empty.so");
    if (library != null) System.load(library.getPath());
    System.out.println(Probe.class.getProtectionDomain().getCodeSource().getLocation());
    System.out.println(Probe.class.getResource("Probe.class") + " " + new File("a").getCanonicalPath());
    System.out.println(Locale.getDefault() + " " + Runtime.getRuntime().availableProcessors());
    while (true) {
      System.out.println(new Object() + " " + ZonedDateTime.now());
      Thread.sleep(500);
    }
  }
}
