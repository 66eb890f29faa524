package kafkatrial.probe;

import java.util.List;
import java.util.Map;
import kafkatrial.FieldPath;

/** Finds the server that kafka.Kafka creates, and watches its parts and its threads. */
final class KafkaServer extends Probe.Server {
  private static final FieldPath SIZE = new FieldPath("size"), CAPTURED = new FieldPath("arg$1?"),
      TASK_BEFORE_JAVA_19 = new FieldPath("target?"), TASK = new FieldPath("holder?.task"),
      BROKER = new FieldPath("broker.value?"), CONTROLLER = new FieldPath("controller.value?"),
      SETTINGS = new FieldPath("config.values"),
      OFFLINE_DIRECTORIES = new FieldPath("logDirFailureChannel.offlineLogDirs"),
      FAILED_PARTITIONS = new FieldPath("_replicaManager|replicaManager.replicaFetcherManager.failedPartitions.failedPartitionsSet");

  private final Class<?> serverClass = Probe.load("kafka.server.Server");
  private final Class<?> kraftClass = Probe.load("kafka.server.KafkaRaftServer");
  private final Class<?> workerClass = Probe.load("org.apache.kafka.server.util.ShutdownableThread", "kafka.utils.ShutdownableThread");
  /** Only the main thread's stack and the shutdown hook refer to the server. */
  private final Map<?, ?> hooks = (Map<?, ?>) FieldPath.staticValue(Probe.load("java.lang.ApplicationShutdownHooks"), "hooks");
  private boolean isFound;

  KafkaServer() throws ReflectiveOperationException {
    // ../../checks/failure-watcher.ts recognizes this logger.
    Probe.load("org.apache.kafka.server.util.KafkaScheduler", "kafka.utils.KafkaScheduler");
    Probe.initialize(AppliedMetadata.class, Cleaner.class, Limits.class, Loader.class, LogState.class, NewKeys.class, Replica.class,
        Replica.Offsets.class, Replicas.class, Tables.class, Transactions.class, Transactions.Loaded.class,
        Uncaught.class, Voter.class, Worker.class, ZooKeeperController.class);
  }

  @Override void starting(Thread thread) {
    thread.setUncaughtExceptionHandler(new Uncaught(thread.getUncaughtExceptionHandler()));
    if (workerClass.isInstance(thread)) add(new Worker(thread));
  }

  @Override protected void read() {
    if (isFound) return;
    number(hooks, SIZE, 0);
    Object server = findServer();
    if (server == null) return;
    isFound = true;
    Probe.line("found");
    boolean isKRaft = kraftClass.isInstance(server);
    Object broker = isKRaft ? object(server, BROKER) : server;
    Object controller = isKRaft ? object(server, CONTROLLER) : null;
    reportSettings(broker == null ? controller : broker);
    if (controller != null) add(new Voter(controller));
    if (isKRaft) add(new Loader(broker == null ? controller : broker));
    else add(new ZooKeeperController(server));
    if (broker == null) return;
    add(new NewKeys("offline", broker, OFFLINE_DIRECTORIES));
    Replicas replicas = new Replicas(broker);
    add(replicas);
    add(new NewKeys("failed", broker, FAILED_PARTITIONS));
    add(new Cleaner(broker, replicas));
    add(new Transactions(broker));
    if (isKRaft) add(new AppliedMetadata(broker));
  }

  /** This must load no class, because that would use up identity hashes and so change every trial. */
  private void reportSettings(Object server) {
    StringBuilder line = Probe.line("config");
    for (Object node : Tables.nodes(this, object(server, SETTINGS))) {
      line.append('\t').append(object(node, Tables.KEY)).append(' ');
      line.append(typedText(object(node, Tables.VALUE)).replace('\t', ' ').replace('\n', ' '));
    }
    // The next read forgets these fields, which would otherwise be compared in each turn.
    invalidate();
  }

  private static String typedText(Object value) {
    if (value == null || value instanceof String) return "string " + value;
    if (value instanceof Boolean) return "boolean " + value;
    if (value instanceof Double number) return "double " + Double.doubleToRawLongBits(number);
    if (value instanceof Number number) return "integer " + number.longValue();
    if (value instanceof Class<?> type) return "string " + type.getName();
    if (!(value instanceof List<?> items)) return "password";
    StringBuilder text = new StringBuilder("list ");
    for (int i = 0; i < items.size(); i++) text.append(i == 0 ? "" : ",").append(items.get(i));
    return text.toString();
  }

  private Object findServer() {
    for (Object hook : hooks.keySet()) {
      Object value = object(hook, TASK_BEFORE_JAVA_19);
      if (value == null) value = object(hook, TASK);
      while (value != null && value.getClass().isHidden()) value = object(value, CAPTURED);
      if (serverClass.isInstance(value)) return value;
    }
    return null;
  }

  /** Reports a thread that ends with an exception, after its own handler has logged it. */
  private static final class Uncaught implements Thread.UncaughtExceptionHandler {
    private final Thread.UncaughtExceptionHandler own;

    Uncaught(Thread.UncaughtExceptionHandler own) { this.own = own; }

    @Override public void uncaughtException(Thread thread, Throwable exception) {
      try {
        own.uncaughtException(thread, exception);
      } finally {
        Probe.line("died").append(thread.getName());
      }
    }
  }
}
