package kafkatrial;

/** The JVM's counter of identity hashes, which decide the order of some hash tables. */
final class IdentityHashes {
  private static final int ATTEMPTS = 100;

  private IdentityHashes() {}

  /** Returns true if exactly one of the JVM's variables has this value. */
  private static native boolean find(int latest);
  static native int get();
  static native void set(int value);
  /** Returns the value with which this process was restored, or -1. */
  static native int inImage();

  /** `library` is the compiled native/identity-hashes.c. */
  @SuppressWarnings("restricted")
  static void load(String library) {
    System.load(library);
    for (int i = 0; i < ATTEMPTS; i++) {
      if (find(new Object().hashCode()) && new Object().hashCode() == get() && inImage() >= 0) return;
    }
    throw new IllegalStateException("this JVM has no counter of identity hashes");
  }
}
