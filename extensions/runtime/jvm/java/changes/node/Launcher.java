package kafkatrial.changes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Arrays;

/** Starts a node with the classes that ../Changes.java has prepared. */
public final class Launcher {
  private Launcher() {}

  /** The arguments are the node's main class and its arguments. */
  public static void main(String[] command) throws Throwable {
    Probes.start();
    MethodType type = MethodType.methodType(void.class, String[].class);
    String[] arguments = Arrays.copyOfRange(command, 1, command.length);
    MethodHandles.lookup().findStatic(Class.forName(command[0]), "main", type).invokeExact(arguments);
  }
}
