import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/** Consumer group operations: this process's group member, and admin requests. */
final class Groups {
  private final String brokers;
  private Admin admin;
  private Member member;

  Groups(String brokers) {
    this.brokers = brokers;
  }

  Object handle(String op, JsonNode call) throws Exception {
    return switch (op) {
      case "member" -> join(call);
      case "events" -> member.takeEvents();
      case "group" -> describe(call.get("group").asText());
      case "offsets" -> places(committed(call.get("group").asText()));
      case "deleteGroup" -> outcome(() -> admin().deleteConsumerGroups(List.of(call.get("group").asText())).all().get());
      case "resetOffsets" -> outcome(() -> reset(call.get("group").asText(), call.get("to").asText()));
      default -> throw new IllegalArgumentException("no operation " + op);
    };
  }

  private Object join(JsonNode call) {
    Properties settings = new Properties();
    call.get("settings").fields().forEachRemaining(entry -> settings.put(entry.getKey(), entry.getValue().asText()));
    settings.put("bootstrap.servers", brokers);
    settings.put("client.id", call.get("name").asText());
    List<String> topics = new ArrayList<>();
    call.get("topics").forEach(topic -> topics.add(topic.asText()));
    member = new Member(settings, topics, call.get("commit").asText(), call.get("workMs").asLong());
    return null;
  }

  private synchronized Admin admin() {
    // Short timeouts, because a call keeps retrying a dead coordinator, while a new call finds its
    // successor.
    if (admin == null)
      admin = Admin.create(Map.of("bootstrap.servers", brokers, "request.timeout.ms", "5000", "default.api.timeout.ms", "5000"));
    return admin;
  }

  private ConsumerGroupDescription description(String group) throws Exception {
    return admin().describeConsumerGroups(List.of(group)).all().get().get(group);
  }

  private Object describe(String group) throws Exception {
    var found = description(group);
    List<Object> members = new ArrayList<>();
    for (var one : found.members())
      members.add(Map.of("clientId", one.clientId(), "partitions", places(one.assignment().topicPartitions())));
    return Map.of("state", found.state().toString(), "assignor", found.partitionAssignor(),
        "coordinator", found.coordinator().id(), "members", members);
  }

  static List<Object> places(Collection<TopicPartition> partitions) {
    List<Object> places = new ArrayList<>();
    for (var one : partitions) places.add(Map.of("topic", one.topic(), "partition", one.partition()));
    return places;
  }

  private static List<Object> places(Map<TopicPartition, OffsetAndMetadata> offsets) {
    List<Object> places = new ArrayList<>();
    offsets.forEach((one, committed) ->
        places.add(Map.of("topic", one.topic(), "partition", one.partition(), "offset", committed.offset())));
    return places;
  }

  private Map<TopicPartition, OffsetAndMetadata> committed(String group) throws Exception {
    return admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
  }

  /** Like kafka-consumer-groups, this works only while the group has no members. */
  private Object reset(String group, String to) throws Exception {
    String state = description(group).state().toString();
    if (!state.equals("Empty") && !state.equals("Dead")) throw Errors.NON_EMPTY_GROUP.exception();
    Map<TopicPartition, OffsetSpec> specs = new HashMap<>();
    for (var partition : committed(group).keySet())
      specs.put(partition, to.equals("earliest") ? OffsetSpec.earliest() : OffsetSpec.latest());
    var ends = admin().listOffsets(specs).all().get();
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    boolean named = !to.equals("earliest") && !to.equals("latest");
    ends.forEach((partition, end) ->
        offsets.put(partition, new OffsetAndMetadata(named ? Math.min(Long.parseLong(to), end.offset()) : end.offset())));
    return admin().alterConsumerGroupOffsets(group, offsets).all().get();
  }

  /** Returns `done`, or the name of Kafka's error. */
  private static String outcome(Callable<Object> work) throws Exception {
    try {
      work.call();
      return "done";
    } catch (ExecutionException error) {
      return Errors.forException(error.getCause()).name();
    } catch (org.apache.kafka.common.errors.ApiException error) {
      return Errors.forException(error).name();
    }
  }
}
