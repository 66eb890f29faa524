package kafkatrial.changes;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.ZipFile;
import kafkatrial.Image;

/** Starts a node with the classes that ../Changes.java has prepared. */
public final class Launcher {
  private Launcher() {}

  /**
   * The arguments are the jar of the classes to redefine in a restored JVM, the node's main class, and its arguments.
   * The jar is "none" if the classes are already on the class path.
   */
  public static void main(String[] command) throws Throwable {
    Probes.start();
    if (!command[0].equals("none")) {
      try (ZipFile jar = new ZipFile(command[0])) {
        redefine(jar);
      }
    }
    MethodType type = MethodType.methodType(void.class, String[].class);
    String[] arguments = Arrays.copyOfRange(command, 2, command.length);
    MethodHandles.lookup().findStatic(Class.forName(command[1]), "main", type).invokeExact(arguments);
  }

  private static void redefine(ZipFile jar) throws IOException, ClassNotFoundException {
    String[] names = new String(read(jar, "redefined.txt"), StandardCharsets.UTF_8).split("\n");
    Class<?>[] targets = new Class<?>[names.length];
    byte[][] classFiles = new byte[names.length][];
    for (int i = 0; i < names.length; i++) {
      targets[i] = Class.forName(names[i], false, Launcher.class.getClassLoader());
      classFiles[i] = read(jar, "redefined/".concat(names[i]));
    }
    try {
      Image.redefine(targets, classFiles);
    } catch (IllegalArgumentException | LinkageError e) {
      System.err.println("FATAL the JVM rejects the changed class " + String.join(" or ", names) + ": " + e.getMessage());
      Runtime.getRuntime().halt(1);
    }
  }

  private static byte[] read(ZipFile jar, String name) throws IOException {
    return jar.getInputStream(jar.getEntry(name)).readAllBytes();
  }
}
