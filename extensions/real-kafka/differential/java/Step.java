package trial;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One request, parsed from a line such as {@code heartbeat broker=2 wantShutDown=true}. */
public final class Step {
  public final String kind;
  private final Map<String, String> words = new HashMap<>();

  public Step(String line) {
    String[] parts = line.split(" ");
    kind = parts[0];
    for (int i = 1; i < parts.length; i++) {
      int at = parts[i].indexOf('=');
      words.put(parts[i].substring(0, at), parts[i].substring(at + 1));
    }
  }

  /** Returns null if the field is absent. */
  public String text(String name) {
    return words.get(name);
  }

  public String text(String name, String fallback) {
    return words.getOrDefault(name, fallback);
  }

  public boolean flag(String name) {
    return "true".equals(words.get(name));
  }

  public int number(String name) {
    return Integer.parseInt(words.get(name));
  }

  public int number(String name, int fallback) {
    String text = words.get(name);
    return text == null ? fallback : Integer.parseInt(text);
  }

  public List<Integer> numbers(String name) {
    return numbersOf(words.getOrDefault(name, ""));
  }

  public static List<Integer> numbersOf(String list) {
    List<Integer> numbers = new ArrayList<>();
    if (!list.isEmpty()) for (String one : list.split(",")) numbers.add(Integer.parseInt(one));
    return numbers;
  }
}
