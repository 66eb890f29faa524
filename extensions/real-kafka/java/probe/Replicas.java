package kafkatrial.probe;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import kafkatrial.FieldPath;
import kafkatrial.Watch;

/** Keeps a {@link Replica} for each partition that a broker hosts. */
final class Replicas extends Watch {
  private static final FieldPath HOSTED = new FieldPath("_replicaManager|replicaManager.allPartitions"),
      PARTITION = new FieldPath("partition");

  final List<Replica> all = new ArrayList<>();
  private final Object broker;

  Replicas(Object broker) { this.broker = broker; }

  @Override protected void read() {
    List<Object> online = new ArrayList<>();
    for (Object node : Tables.nodes(this, object(broker, HOSTED))) {
      Object one = object(node, Tables.VALUE);
      boolean isOffline = one.getClass().getName().contains("$Offline");
      if (!isOffline) online.add(object(one, PARTITION));
    }
    for (Iterator<Replica> known = all.iterator(); known.hasNext();) {
      Replica replica = known.next();
      if (online.remove(replica.partition)) continue;
      replica.stop();
      known.remove();
    }
    for (Object partition : online) {
      Replica replica = new Replica(partition);
      all.add(replica);
      add(replica);
    }
  }
}
