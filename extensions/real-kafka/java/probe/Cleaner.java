package kafkatrial.probe;

import java.util.ArrayList;
import java.util.List;
import kafkatrial.FieldPath;
import kafkatrial.Watch;

/** Reports the logs that the cleaner has compacted, and when it gives up on one. */
final class Cleaner extends Watch {
  private static final FieldPath CLEANER = new FieldPath("logManager|_logManager.cleaner|_cleaner"),
      THREADS = new FieldPath("cleaners.elementData|array"), LAST_PASS = new FieldPath("lastStats"),
      UNCLEANABLE = new FieldPath("cleanerManager.uncleanablePartitions"), SIZE = new FieldPath("size|contentSize");

  private final Object broker;
  private final Replicas replicas;
  private List<Object> passes = new ArrayList<>();
  private boolean hasGivenUp;

  Cleaner(Object broker, Replicas replicas) {
    this.broker = broker;
    this.replicas = replicas;
  }

  @Override protected void read() {
    Object cleaner = object(broker, CLEANER);
    if (cleaner == null) return;
    List<Object> before = passes;
    passes = new ArrayList<>();
    Object[] threads = (Object[]) object(cleaner, THREADS);
    for (int i = 0; i < threads.length; i++) passes.add(object(element(threads, i), LAST_PASS));
    if (!passes.equals(before)) for (Replica replica : replicas.all) replica.reportIfCleaned();
    if (hasGivenUp || number(object(cleaner, UNCLEANABLE), SIZE, 0) == 0) return;
    hasGivenUp = true;
    Probe.line("uncleanable");
  }
}
