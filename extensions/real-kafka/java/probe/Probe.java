package kafkatrial.probe;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import kafkatrial.FieldPath;
import kafkatrial.Observer;
import kafkatrial.Watch;

/**
 * Runs a Kafka or ZooKeeper server and reports the changes of its state, one per line. ../../decode/probe-reports.ts
 * describes the lines. The probe only reads fields, so it does not depend on the packages of Kafka's classes.
 */
public final class Probe extends Observer {
  /** The lines of this turn. */
  static final StringBuilder OUT = new StringBuilder();

  private static final String KAFKA = "kafka.Kafka";

  /** Null if it cannot be watched. */
  private final Server server;

  private Probe(Server server) { this.server = server; }

  /** The arguments are the server's main class and its arguments. */
  public static void main(String[] command) throws Throwable {
    new Probe(serverOf(command[0])).install();
    MethodType type = MethodType.methodType(void.class, String[].class);
    String[] arguments = Arrays.copyOfRange(command, 1, command.length);
    MethodHandles.lookup().findStatic(Class.forName(command[0]), "main", type).invokeExact(arguments);
  }

  private static Server serverOf(String main) throws ReflectiveOperationException {
    try {
      return main.equals(KAFKA) ? new KafkaServer() : new ZooKeeperServer();
    } catch (ClassNotFoundException e) {
      line("missing").append("there is no class ").append(e.getMessage());
      return null;
    }
  }

  /** Starts a line. The caller appends the rest. */
  static StringBuilder line(String kind) { return OUT.append('\n').append(kind).append(' '); }

  /** Kafka's classes leave the package `kafka` when they are rewritten in Java. */
  static boolean isScala(Object object) { return object.getClass().getName().startsWith("kafka."); }

  static Class<?> load(String name) throws ClassNotFoundException {
    return Class.forName(name, false, Probe.class.getClassLoader());
  }

  /** Loads a class that had the name `former` in older releases. */
  static Class<?> load(String name, String former) throws ClassNotFoundException {
    try {
      return load(name);
    } catch (ClassNotFoundException missing) {
      try {
        return load(former);
      } catch (ClassNotFoundException alsoMissing) {
        throw missing;
      }
    }
  }

  /** Initializes classes now, because loading one at the end of a turn could need a lock. */
  static void initialize(Class<?>... classes) throws ClassNotFoundException {
    for (Class<?> one : classes) Class.forName(one.getName());
  }

  @Override protected byte[] report() {
    try {
      if (server != null) server.refresh();
    } catch (RuntimeException e) {
      // The turn's other lines may be incomplete.
      OUT.setLength(0);
      line("missing").append(e instanceof FieldPath.Missing ? e.getMessage() : e.toString());
    }
    if (OUT.length() == 0) return null;
    byte[] report = OUT.substring(1).getBytes(StandardCharsets.UTF_8);
    OUT.setLength(0);
    return report;
  }

  @Override protected void starting(Thread thread) {
    if (server != null) server.starting(thread);
  }

  abstract static class Server extends Watch {
    abstract void starting(Thread thread);
  }
}
