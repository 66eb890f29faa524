/** The class that a restored process redefines. */
final class Decision {
  static boolean accepts(int digit) { return digit < 5; }
}
