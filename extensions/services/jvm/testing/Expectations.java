import kafkatrial.KafkaTrial;

/** Prints the result of expectations that pass, fail, or cannot run. */
public class Expectations {
  public static void main(String[] words) {
    say(() -> brief("healthy").set("duration", "2s").toLoseNothing());
    say(() -> brief("healthy").set("duration", "2s").toViolate("lost-write"));
    say(() -> brief("jepsen-2013").toLoseNothing());
    say(() -> brief("missing.yaml").toHold());
  }

  static KafkaTrial brief(String scenario) {
    return KafkaTrial.run(scenario).with("--workers", "0");
  }

  static void say(Runnable expectation) {
    try {
      expectation.run();
      System.out.println("met");
    } catch (AssertionError | IllegalStateException e) {
      System.out.println(e.toString().replace('\n', ' '));
    }
  }
}
