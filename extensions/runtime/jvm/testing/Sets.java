import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Prints the iteration order of unordered sets and maps. */
public class Sets {
  public static void main(String[] words) {
    for (Set<Integer> set : List.of(Set.of(1, 2), Set.of(1, 2, 3, 4, 5), Map.of(1, 1, 2, 2, 3, 3).keySet())) {
      StringBuilder order = new StringBuilder();
      for (int one : set) order.append(one);
      System.out.println(order.append(" ").append(new ArrayList<>(set)));
    }
  }
}
