import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes, syncs and deletes a file ten times. On ext4, each would get the inode of the last one. */
public class Replace {
  public static void main(String[] args) throws IOException {
    for (int i = 0; i < 10; i++) {
      try (var out = new FileOutputStream("state")) {
        out.write(i);
        out.getFD().sync();
      }
      Files.delete(Path.of("state"));
    }
  }
}
