package kafkatrial.probe;

import java.util.ArrayList;
import java.util.List;
import kafkatrial.FieldPath;
import kafkatrial.Watch;

/** Reports each key that is added to a set or a map. */
final class NewKeys extends Watch {
  private final String kind;
  private final Object owner;
  private final FieldPath path;
  private List<Object> keys = new ArrayList<>();

  NewKeys(String kind, Object owner, FieldPath path) {
    this.kind = kind;
    this.owner = owner;
    this.path = path;
  }

  @Override protected void read() {
    List<Object> before = keys;
    keys = new ArrayList<>();
    for (Object node : Tables.nodes(this, object(owner, path))) keys.add(object(node, Tables.KEY));
    for (Object key : keys) if (!before.contains(key)) Probe.line(kind).append(key);
  }
}
