import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import kafka.controller.ReplicaAssignment;
import kafka.zk.AdminZkClient;
import org.apache.kafka.admin.AdminUtils;
import org.apache.kafka.admin.BrokerMetadata;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.placement.ClusterDescriber;
import org.apache.kafka.metadata.placement.PartitionAssignment;
import org.apache.kafka.metadata.placement.PlacementSpec;
import org.apache.kafka.metadata.placement.StripedReplicaPlacer;
import org.apache.kafka.metadata.placement.UsableBroker;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Runs Kafka's replica placers. Each line of input is a request, whose words are a kind, the brokers, the
 * number of partitions to place, their replication factor, and the kind's own arguments.
 *
 * <ul>
 *   <li>{@code striped ... DICE} prints KRaft's lists when each random number is DICE modulo its bound.
 *   <li>{@code kraft ... EXISTING HEAD COUNTS} and {@code zookeeper ...} print "found" if some seed gives those
 *       counts, and otherwise those of the last seed. The topic already has EXISTING partitions, and broker
 *       HEAD is the first replica of the first one.
 * </ul>
 */
public final class Placers {
  private static final int SEEDS = 200_000;

  private record Request(List<UsableBroker> brokers, int partitions, int factor) {}

  private Placers() {}

  public static void main(String[] args) throws IOException, ReflectiveOperationException {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      System.out.println(respond(line.split(" ")));
    }
  }

  private static String respond(String[] words) throws ReflectiveOperationException {
    List<UsableBroker> brokers = Arrays.stream(words[1].split(",")).map(Placers::broker).toList();
    Request request = new Request(brokers, Integer.parseInt(words[2]), Integer.parseInt(words[3]));
    if (words[0].equals("striped")) return compact(striped(request, dice(Integer.parseInt(words[4]))));
    Field field = AdminUtils.class.getDeclaredField("RAND");
    field.setAccessible(true);
    Random random = (Random) field.get(null);
    // The first numbers of consecutive seeds are alike.
    Random seeds = new Random(1);
    String counts = "";
    for (int tried = 0; tried < SEEDS; tried++) {
      random.setSeed(seeds.nextLong());
      List<List<Integer>> lists =
          words[0].equals("kraft")
              ? striped(request, random)
              : ofZooKeeper(request, Integer.parseInt(words[4]), Integer.parseInt(words[5]));
      counts = counts(brokers, lists);
      if (counts.equals(words[6])) return "found";
    }
    return counts;
  }

  /** Parses "ID:RACK:FENCED", in which the rack may be empty. */
  private static UsableBroker broker(String text) {
    String[] parts = text.split(":");
    Optional<String> rack = Optional.of(parts[1]).filter(name -> !name.isEmpty());
    return new UsableBroker(Integer.parseInt(parts[0]), rack, Boolean.parseBoolean(parts[2]));
  }

  private static Random dice(int dice) {
    return new Random() {
      private static final long serialVersionUID = 1L;

      @Override
      public int nextInt(int bound) {
        return dice % bound;
      }
    };
  }

  private static List<List<Integer>> striped(Request request, Random random) {
    ClusterDescriber cluster =
        new ClusterDescriber() {
          @Override
          public Iterator<UsableBroker> usableBrokers() {
            return request.brokers().iterator();
          }

          @Override
          public Uuid defaultDir(int broker) {
            return Uuid.ONE_UUID;
          }
        };
    PlacementSpec spec = new PlacementSpec(0, request.partitions(), (short) request.factor());
    return new StripedReplicaPlacer(random)
        .place(spec, cluster).assignments().stream().map(PartitionAssignment::replicas).toList();
  }

  private static List<List<Integer>> ofZooKeeper(Request request, int existing, int head) {
    List<BrokerMetadata> brokers =
        request.brokers().stream().map(broker -> new BrokerMetadata(broker.id(), broker.rack())).toList();
    if (existing == 0) {
      return new ArrayList<>(
          AdminUtils.assignReplicasToBrokers(brokers, request.partitions(), request.factor()).values());
    }
    // Kafka reads only the number of partitions, and the length and the head of the first one's list.
    List<Object> first = new ArrayList<>();
    while (first.size() < request.factor()) first.add(head + first.size());
    TreeMap<Object, ReplicaAssignment> before = new TreeMap<>();
    while (before.size() < existing) {
      before.put(before.size(), ReplicaAssignment.apply(CollectionConverters.asScala(first)));
    }
    scala.collection.Map<Object, ReplicaAssignment> added =
        new AdminZkClient(null, Option.empty())
            .createNewPartitionsAssignment(
                "topic",
                CollectionConverters.asScala(before),
                CollectionConverters.asScala(brokers),
                existing + request.partitions(),
                Option.empty());
    return CollectionConverters.asJava(added).values().stream()
        .map(lists -> CollectionConverters.asJava(lists.replicas()).stream().map(Integer.class::cast).toList())
        .toList();
  }

  /** The sorted numbers of each broker's replicas, and those of its leaders. */
  private static String counts(List<UsableBroker> brokers, List<List<Integer>> lists) {
    List<Long> replicas = new ArrayList<>();
    List<Long> leaders = new ArrayList<>();
    for (UsableBroker broker : brokers) {
      replicas.add(lists.stream().filter(list -> list.contains(broker.id())).count());
      leaders.add(lists.stream().filter(list -> list.get(0) == broker.id()).count());
    }
    replicas.sort(null);
    leaders.sort(null);
    return compact(List.of(replicas, leaders));
  }

  private static String compact(List<?> lists) {
    return lists.toString().replace(" ", "");
  }
}
