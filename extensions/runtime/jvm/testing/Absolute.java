import java.io.File;
import java.io.FileWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Writes next to and over a file of the host, in the folder that it is given. */
public class Absolute {
  public static void main(String[] words) throws Exception {
    Path host = Path.of(words[0]);
    Path state = Files.createDirectories(host.resolve("a/../state/deep").normalize());
    Path count = state.resolve("count");
    String before = Files.exists(count) ? Files.readString(count) : "";
    Files.writeString(state.resolve("next"), before + "+");
    state.resolve("next").toFile().renameTo(count.toFile());
    try (FileWriter log = new FileWriter(host.resolve("log").toFile(), true)) {
      log.write(" more");
    }
    System.out.println(Files.readString(count) + ", " + Files.readString(host.resolve("log")));
    try (Stream<Path> all = Files.walk(host)) {
      System.out.println(all.skip(1).map(host::relativize).toList() + " " + List.of(host.toFile().list()));
    }
    File kept = host.resolve("kept").toFile();
    boolean isReal = count.toRealPath().equals(count) && count.toFile().getCanonicalPath().equals(count.toString());
    System.out.println(isReal + " " + kept.delete() + " " + System.getenv("LD_PRELOAD") + " " + count.toFile().lastModified() / 60_000);
  }
}
