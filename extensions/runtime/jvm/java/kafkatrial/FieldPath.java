package kafkatrial;

import java.lang.reflect.Modifier;
import jdk.internal.misc.Unsafe;

/**
 * A chain of instance fields, such as {@code log.value?.topicId|_topicId}. Each is looked up in the
 * class of the object at hand. {@code |} separates alternative names. A field with {@code ?} reads as
 * null if the class lacks it.
 */
public final class FieldPath {
  static final Unsafe UNSAFE;

  static {
    exportUnsafe();
    UNSAFE = Unsafe.getUnsafe();
  }

  final Step[] steps;

  public FieldPath(String path) {
    String[] parts = path.split("\\.");
    steps = new Step[parts.length];
    for (int i = 0; i < parts.length; i++) steps[i] = new Step(parts[i]);
  }

  private static native void exportUnsafe();

  /** Returns the field's modifiers, shifted by 8 bits, and the first letter of its descriptor. 0 if there is none. */
  private static native int describe(Class<?> owner, String name);

  /** Returns the value of a static field of a reference type, whatever its access. */
  public static Object staticValue(Class<?> owner, String name) throws NoSuchFieldException {
    var field = owner.getDeclaredField(name);
    UNSAFE.ensureClassInitialized(owner);
    return UNSAFE.getReference(UNSAFE.staticFieldBase(field), UNSAFE.staticFieldOffset(field));
  }

  /** A class lacks a field, or the field has an unexpected type. */
  public static final class Missing extends RuntimeException {
    private static final long serialVersionUID = 1;

    public Missing(String what) { super(what); }
  }

  /** Where objects of one class have a field. `type` is the first letter of its descriptor, or 0 if they lack it. */
  static final class Slot {
    Class<?> owner;
    long offset;
    char type;
    boolean isFinal;
    Slot next;
  }

  static final class Step {
    final String names;
    private final boolean isOptional;
    private Slot slots;

    Step(String text) {
      isOptional = text.endsWith("?");
      names = isOptional ? text.substring(0, text.length() - 1) : text;
    }

    Slot slotOf(Class<?> owner) {
      for (Slot slot = slots; slot != null; slot = slot.next) if (slot.owner == owner) return slot;
      Slot slot = find(owner);
      if (slot.type == 0 && !isOptional) throw missing(owner, "field");
      slot.owner = owner;
      slot.next = slots;
      return slots = slot;
    }

    Missing missing(Class<?> owner, String what) {
      return new Missing(String.join(" ", owner.getName(), "has no", what, names.replace("|", " or ")));
    }

    private Slot find(Class<?> owner) {
      Slot slot = new Slot();
      for (String name : names.split("\\|")) {
        for (Class<?> type = owner; type != null; type = type.getSuperclass()) {
          int description = describe(type, name);
          if (description == 0) continue;
          char letter = (char) (description & 0xff);
          slot.type = letter == '[' ? 'L' : letter;
          slot.isFinal = Modifier.isFinal(description >> 8);
          slot.offset = UNSAFE.objectFieldOffset(type, name);
          return slot;
        }
      }
      return slot;
    }
  }
}
