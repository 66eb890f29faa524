package trial;

import java.lang.reflect.Field;
import java.lang.reflect.Proxy;

/** Reflection helpers for Kafka classes that have no test hooks. */
public final class Reflection {
  private Reflection() {}

  @SuppressWarnings("unchecked")
  public static <T> T get(Object owner, String name) {
    try {
      return (T) field(owner.getClass(), name).get(owner);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }

  public static void set(Object owner, String name, Object value) {
    try {
      field(owner.getClass(), name).set(owner, value);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }

  /**
   * Creates an instance without running a constructor, because those of broker components start
   * threads.
   */
  public static <T> T blank(Class<T> type) {
    try {
      var unsafe = (sun.misc.Unsafe) field(sun.misc.Unsafe.class, "theUnsafe").get(null);
      return type.cast(unsafe.allocateInstance(type));
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }

  /** An implementation whose methods do nothing. */
  public static <T> T idle(Class<T> type) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, args) -> null));
  }

  private static Field field(Class<?> type, String name) throws NoSuchFieldException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
