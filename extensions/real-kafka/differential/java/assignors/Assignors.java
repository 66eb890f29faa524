package org.apache.kafka.clients.consumer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.GroupSubscription;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.AbstractStickyAssignor.MemberData;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import trial.Side;
import trial.Step;

/** One consumer group, whose leader assigns partitions with one of Kafka's assignors. */
public final class Assignors implements Side.Subject {
  private static final Node NODE = new Node(1, "b1", 9092);

  private static final class Member {
    Optional<String> instance = Optional.empty();
    List<String> topics = List.of();
    List<TopicPartition> owned = List.of();
    int generation = -1;
  }

  private final ConsumerPartitionAssignor assignor;
  private final Map<String, Integer> topics = new TreeMap<>();
  private final Map<String, Member> members = new TreeMap<>();
  private int generation;

  private Assignors(Step run) {
    assignor = switch (run.text("assignor")) {
      case "range" -> new RangeAssignor();
      case "roundrobin" -> new RoundRobinAssignor();
      case "sticky" -> new StickyAssignor();
      default -> new CooperativeStickyAssignor();
    };
  }

  public static void main(String[] arguments) throws IOException {
    Side.serve(Assignors::new);
  }

  @Override
  public String decide(Step step) {
    switch (step.kind) {
      case "topic" -> topics.put(step.text("name"), step.number("partitions"));
      case "leave" -> members.remove(step.text("name"));
      case "member" -> {
        Member member = members.computeIfAbsent(step.text("name"), name -> new Member());
        member.topics = List.of(step.text("topics").split(","));
        member.instance = Optional.ofNullable(step.text("instance"));
      }
      default -> rebalance(List.of(step.text("misses", "").split(",")));
    }
    return "ok";
  }

  /** Members that miss the rebalance keep their previous assignment. */
  private void rebalance(List<String> missing) {
    if (members.isEmpty()) return;
    generation++;
    Map<String, Subscription> subscriptions = new HashMap<>();
    members.forEach((name, member) -> subscriptions.put(name, subscriptionOf(member)));
    List<PartitionInfo> partitions = new ArrayList<>();
    topics.forEach((topic, count) -> {
      for (int i = 0; i < count; i++) {
        partitions.add(new PartitionInfo(topic, i, NODE, new Node[] {NODE}, new Node[] {NODE}));
      }
    });
    Cluster cluster = new Cluster("c", List.of(NODE), partitions, Set.of(), Set.of());
    var assignment = assignor.assign(cluster, new GroupSubscription(subscriptions)).groupAssignment();
    members.forEach((name, member) -> {
      if (missing.contains(name)) return;
      member.owned = assignment.get(name).partitions();
      member.generation = generation;
    });
  }

  private Subscription subscriptionOf(Member member) {
    Optional<Integer> known = member.generation < 0 ? Optional.empty() : Optional.of(member.generation);
    ByteBuffer userData = known.isEmpty() || !(assignor instanceof StickyAssignor) ? null
        : StickyAssignor.serializeTopicPartitionAssignment(new MemberData(member.owned, known));
    var subscription = new Subscription(member.topics, userData, member.owned, member.generation, Optional.empty());
    subscription.setGroupInstanceId(member.instance);
    return subscription;
  }

  @Override
  public String state() {
    return members.entrySet().stream().map(entry -> {
      Member member = entry.getValue();
      String owned = member.owned.stream()
          .sorted(Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition))
          .map(TopicPartition::toString).collect(Collectors.joining(","));
      return entry.getKey() + " generation=" + member.generation + " owned=" + owned;
    }).collect(Collectors.joining(" | "));
  }
}
