package kafkatrial.changes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.ZipFile;
import kafkatrial.Image;

/** Replaces classes in a restored JVM, which is then saved as another image. */
public final class Redefiner {
  private Redefiner() {}

  /** The argument is the jar that ../Changes.java has written for this. */
  public static void main(String[] arguments) throws IOException, ClassNotFoundException {
    try (ZipFile jar = new ZipFile(arguments[0])) {
      String[] names = new String(read(jar, "redefined.txt"), StandardCharsets.UTF_8).split("\n");
      Class<?>[] targets = new Class<?>[names.length];
      byte[][] classFiles = new byte[names.length][];
      for (int i = 0; i < names.length; i++) {
        targets[i] = Class.forName(names[i], false, Redefiner.class.getClassLoader());
        classFiles[i] = read(jar, "redefined/" + names[i]);
      }
      try {
        Image.redefine(targets, classFiles);
      } catch (IllegalArgumentException | LinkageError e) {
        throw new IllegalStateException("the JVM rejects the changed class " + String.join(" or ", names) + ": " + e.getMessage());
      }
    }
  }

  private static byte[] read(ZipFile jar, String name) throws IOException {
    return jar.getInputStream(jar.getEntry(name)).readAllBytes();
  }
}
