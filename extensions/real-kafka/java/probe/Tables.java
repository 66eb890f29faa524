package kafkatrial.probe;

import java.util.ArrayList;
import java.util.List;
import kafkatrial.FieldPath;
import kafkatrial.Watch;

/** Walks the hash tables of Java and Scala field by field, so that a watch notices every change to them. */
final class Tables {
  static final FieldPath KEY = new FieldPath("key|_key"), VALUE = new FieldPath("val|value|_value");
  /** Kafka's Pool and Java's HashSet wrap a map. */
  private static final FieldPath WRAPPED = new FieldPath("kafka$utils$Pool$$pool|map?"),
      TABLE = new FieldPath("table|scala$collection$mutable$HashMap$$table|scala$collection$mutable$HashSet$$table"),
      NEXT = new FieldPath("next|_next"),
      // A ConcurrentHashMap keeps a long chain behind a tree.
      FIRST = new FieldPath("first?");

  private Tables() {}

  /** Returns the nodes of a map or a set, or none if it is null. */
  static List<Object> nodes(Watch watch, Object collection) {
    Object wrapped = watch.object(collection, WRAPPED);
    Object[] table = (Object[]) watch.object(wrapped == null ? collection : wrapped, TABLE);
    List<Object> nodes = new ArrayList<>();
    for (int i = 0; table != null && i < table.length; i++) {
      Object bin = watch.element(table, i);
      if (bin == null) continue;
      Object first = watch.object(bin, FIRST);
      for (Object node = first == null ? bin : first; node != null; node = watch.object(node, NEXT)) nodes.add(node);
    }
    return nodes;
  }
}
