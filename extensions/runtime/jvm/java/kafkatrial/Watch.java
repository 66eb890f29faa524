package kafkatrial;

import static kafkatrial.FieldPath.UNSAFE;

import java.util.ArrayList;

/**
 * Reads a program's fields for an {@link Observer}. It remembers the values that it has read, and reads
 * again only after one of them has changed, so a turn without changes costs one comparison per field.
 *
 * <p>This class must not be abstract. The JIT would assume that the warm-up's subclass is the only one, and each
 * restored JVM would discard the compiled code when it loads another.
 */
public class Watch {
  private final ArrayList<Watch> children = new ArrayList<>();
  private final ArrayList<Seen> seen = new ArrayList<>();
  /** How many entries of `seen` are in use. */
  private int count;
  private boolean isStale = true, isClosed;

  private static final class Seen {
    Object owner, object;
    long offset, number;
    char type;
  }

  /** Reads the fields through {@link #object}, {@link #number} and {@link #element}. */
  protected void read() {}

  /** Calls {@link #read} if necessary, and then refreshes the children in the order in which they were added. */
  public final void refresh() {
    if (isStale || hasChanged()) {
      isStale = false;
      count = 0;
      read();
    }
    for (int i = 0; i < children.size(); i++) {
      Watch child = children.get(i);
      if (child.isClosed) children.remove(i--);
      else child.refresh();
    }
  }

  public final void add(Watch child) { children.add(child); }

  /** Makes the next refresh read again. */
  public final void invalidate() { isStale = true; }

  /** Removes this watch from its parent. */
  public final void close() { isClosed = true; }

  /** Returns null if there is a null on the way. Throws {@link FieldPath.Missing}. */
  public final Object object(Object from, FieldPath path) { return follow(from, path, path.steps.length); }

  /** Reads a long, int, short or boolean. Returns `absent` if there is a null on the way. Throws {@link FieldPath.Missing}. */
  public final long number(Object from, FieldPath path, long absent) {
    Object owner = follow(from, path, path.steps.length - 1);
    if (owner == null) return absent;
    FieldPath.Step step = path.steps[path.steps.length - 1];
    FieldPath.Slot slot = step.slotOf(owner.getClass());
    if (slot.type == 0) return absent;
    if ("JISZ".indexOf(slot.type) < 0) throw step.missing(owner.getClass(), "numeric field");
    long number = numberAt(owner, slot.offset, slot.type);
    if (!slot.isFinal) remember(owner, slot.offset, slot.type).number = number;
    return number;
  }

  public final Object element(Object[] array, int index) { return remember(array, index, '[').object = array[index]; }

  private Object follow(Object from, FieldPath path, int steps) {
    Object owner = from;
    for (int i = 0; i < steps && owner != null; i++) {
      FieldPath.Slot slot = path.steps[i].slotOf(owner.getClass());
      if (slot.type == 0) return null;
      if (slot.type != 'L') throw path.steps[i].missing(owner.getClass(), "object field");
      Object value = UNSAFE.getReference(owner, slot.offset);
      if (!slot.isFinal) remember(owner, slot.offset, slot.type).object = value;
      owner = value;
    }
    return owner;
  }

  private Seen remember(Object owner, long offset, char type) {
    if (count == seen.size()) seen.add(new Seen());
    Seen one = seen.get(count++);
    one.owner = owner;
    one.offset = offset;
    one.type = type;
    return one;
  }

  private boolean hasChanged() {
    for (int i = 0; i < count; i++) {
      Seen one = seen.get(i);
      boolean isSame = switch (one.type) {
        case 'L' -> UNSAFE.getReference(one.owner, one.offset) == one.object;
        case '[' -> ((Object[]) one.owner)[(int) one.offset] == one.object;
        default -> numberAt(one.owner, one.offset, one.type) == one.number;
      };
      if (!isSame) return true;
    }
    return false;
  }

  private static long numberAt(Object owner, long offset, char type) {
    return switch (type) {
      case 'J' -> UNSAFE.getLong(owner, offset);
      case 'I' -> UNSAFE.getInt(owner, offset);
      case 'S' -> UNSAFE.getShort(owner, offset);
      default -> UNSAFE.getByte(owner, offset);
    };
  }
}
