import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.concurrent.Callable;

/** Prints how many seconds each kind of I/O takes on two files, and when another thread wakes up. */
public class Blocked {
  public static void main(String[] args) throws Exception {
    new Thread(() -> {
      java.util.concurrent.locks.LockSupport.parkNanos(2_500_000_000L);
      System.out.println("awake");
    }).start();
    for (String name : List.of("free", "blocked")) {
      FileChannel file = new RandomAccessFile(name, "rw").getChannel();
      List<Callable<Object>> calls = List.of(
          () -> file.write(ByteBuffer.allocate(9), 0),
          () -> file.read(ByteBuffer.allocate(2)),
          () -> file.read(ByteBuffer.allocate(9), 6),
          () -> file.read(new ByteBuffer[] {ByteBuffer.allocate(4)}),
          () -> file.truncate(5).size(),
          () -> { file.force(true); return "synced"; });
      StringBuilder line = new StringBuilder(name);
      for (Callable<Object> call : calls) {
        long start = System.nanoTime();
        line.append(" ").append(call.call()).append("/").append(Math.round((System.nanoTime() - start) / 1e9));
      }
      System.out.println(line);
    }
  }
}
