import static java.nio.file.StandardOpenOption.*;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes files in each of the ways that sync implicitly, and one that is never synced. */
public class Synced {
  public static void main(String[] args) throws Exception {
    Files.write(Path.of("sync"), new byte[1], CREATE, WRITE, SYNC);
    Files.write(Path.of("dsync"), new byte[2], CREATE, WRITE, DSYNC);
    write("rws", 3);
    write("rwd", 4);
    write("rw", 9);
    MappedByteBuffer mapped;
    try (var channel = FileChannel.open(Path.of("mapped"), CREATE, READ, WRITE)) {
      mapped = channel.map(FileChannel.MapMode.READ_WRITE, 0, 5);
    }
    mapped.put((byte) 1);
    mapped.force();
    try {
      Thread.sleep(-1);
    } catch (IllegalArgumentException expected) {
      System.out.println(expected.getMessage());
    }
  }

  static void write(String mode, int length) throws IOException {
    try (var file = new RandomAccessFile(mode, mode)) {
      file.write(new byte[length - 1]);
      file.write(0);
    }
  }
}
