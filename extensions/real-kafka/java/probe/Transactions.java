package kafkatrial.probe;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kafkatrial.FieldPath;
import kafkatrial.Watch;

/** Reports what a transaction coordinator has in memory, by partition of __transaction_state. */
final class Transactions extends Watch {
  private static final FieldPath CACHE = new FieldPath("transactionCoordinator.txnManager.transactionMetadataCache"),
      COORDINATOR_EPOCH = new FieldPath("coordinatorEpoch"), BY_ID = new FieldPath("metadataPerTransactionalId"),
      PRODUCER_ID = new FieldPath("producerId"), PRODUCER_EPOCH = new FieldPath("producerEpoch"),
      STATE = new FieldPath("state"), STATE_NAME = new FieldPath("stateName?"),
      STARTED = new FieldPath("txnStartTimestamp"), UPDATED = new FieldPath("txnLastUpdateTimestamp"),
      TIMEOUT = new FieldPath("txnTimeoutMs"), PARTITIONS = new FieldPath("topicPartitions");

  private final Object broker;
  private final List<Loaded> loaded = new ArrayList<>();

  Transactions(Object broker) { this.broker = broker; }

  @Override protected void read() {
    List<Loaded> gone = new ArrayList<>(loaded);
    loaded.clear();
    for (Object node : Tables.nodes(this, object(broker, CACHE))) {
      Object entry = object(node, Tables.VALUE);
      Loaded one = null;
      for (Loaded known : gone) if (known.entry == entry) one = known;
      if (one == null) add(one = new Loaded(object(node, Tables.KEY), entry));
      gone.remove(one);
      loaded.add(one);
    }
    for (Loaded one : gone) one.close();
  }

  /** One partition, from when it is loaded until it is unloaded or loaded again. */
  static final class Loaded extends Watch {
    private final Object home, entry;
    /** The last text of each transactional id, or null before the first report. */
    private Map<Object, String> reported;

    Loaded(Object home, Object entry) {
      this.home = home;
      this.entry = entry;
    }

    @Override protected void read() {
      boolean isNew = reported == null;
      if (isNew) reported = new HashMap<>();
      StringBuilder changed = new StringBuilder();
      for (Object node : Tables.nodes(this, object(entry, BY_ID))) {
        Object id = object(node, Tables.KEY);
        String text = textOf(object(node, Tables.VALUE));
        if (text.equals(reported.put(id, text))) continue;
        changed.append('\t').append(text).append(' ').append(id.toString().replace('\t', ' ').replace('\n', ' '));
      }
      if (!isNew && changed.length() == 0) return;
      Probe.line("transactions").append(home).append(' ').append(number(entry, COORDINATOR_EPOCH, 0)).append(' ')
          .append(isNew).append(changed);
    }

    private String textOf(Object transaction) {
      // This is a Java enum since 4.1, and a Scala case object before.
      Object state = object(transaction, STATE), name = object(state, STATE_NAME);
      StringBuilder text = new StringBuilder().append(name == null ? state : name).append(' ')
          .append(number(transaction, PRODUCER_ID, 0)).append(' ').append(number(transaction, PRODUCER_EPOCH, 0)).append(' ')
          .append(number(transaction, STARTED, 0)).append(' ').append(number(transaction, UPDATED, 0)).append(' ')
          .append(number(transaction, TIMEOUT, 0)).append(' ');
      for (Object node : Tables.nodes(this, object(transaction, PARTITIONS))) text.append(object(node, Tables.KEY)).append(',');
      return text.toString();
    }
  }
}
