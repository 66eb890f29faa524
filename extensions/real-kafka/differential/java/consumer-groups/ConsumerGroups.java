package org.apache.kafka.coordinator.group;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.*;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.KRaftCoordinatorMetadataDelta;
import org.apache.kafka.coordinator.common.runtime.KRaftCoordinatorMetadataImage;
import org.apache.kafka.coordinator.group.classic.ClassicGroup;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import trial.Reflection;
import trial.Side;
import trial.Step;

/**
 * One group whose members use the consumer protocol (KIP-848), the classic protocol, or both. Steps
 * write a partition as {@code 3.0}, where 3 is the number in its topic ID.
 */
public final class ConsumerGroups extends Groups {
  private MetadataImage image = MetadataImage.EMPTY;
  private Group known;

  private ConsumerGroups(Step setup) {
    super(setup);
    // Kafka takes a timestamp of 0 for a target assignment that was never computed.
    timer.advanceClock(1);
    publish(delta());
  }

  public static void main(String[] args) throws IOException {
    Side.serve(ConsumerGroups::new);
  }

  @Override
  public String decide(Step step) {
    // A coordinator moves because of a metadata change.
    if (step.kind.equals("move")) publish(delta());
    String responses = super.decide(step);
    var managers = release.runtime.scheduleReadOperation("inspect", GroupsRelease.HOME,
        (shard, replicated) -> Reflection.<GroupMetadataManager>get(shard, "groupMetadataManager"));
    timer.advanceClock(0);
    Group group = Reflection.<Map<String, Group>>get(managers.getNow(null), "groups").get(GROUP);
    if (known != null && known.type() == Group.GroupType.CONSUMER && group instanceof ClassicGroup classic) {
      dictateLeader(classic);
    }
    known = group;
    return responses;
  }

  /** The leader after a downgrade depends on the history of a hash table, so use the model's choice. */
  private void dictateLeader(ClassicGroup group) {
    if (group.numMembers() == 0) return;
    String leader = group.allMembers().iterator().next().memberId();
    Reflection.set(group, "leaderId", Optional.of(leader));
    for (int i = release.log.size() - 1; i >= 0; i--) {
      var value = release.log.get(i).value();
      if (value == null || !(value.message() instanceof GroupMetadataValue stored)) continue;
      if (stored.members().size() == group.numMembers()) stored.setLeader(leader);
      return;
    }
  }

  @Override
  void other(Step step) {
    switch (step.kind) {
      case "beat" -> beat(step);
      case "topic" -> topic(step);
      default -> super.other(step);
    }
  }

  private MetadataDelta delta() {
    return new MetadataDelta.Builder().setImage(image).build();
  }

  private void publish(MetadataDelta delta) {
    image = delta.apply(new MetadataProvenance(image.offset() + 1, 0, 0, true));
    // The service would block this thread until the offsets of deleted topics are removed.
    release.runtime.onMetadataUpdate(new KRaftCoordinatorMetadataDelta(delta), new KRaftCoordinatorMetadataImage(image));
    timer.advanceClock(0);
  }

  /** Creates or grows a topic, or deletes it if the step has no partitions. */
  private void topic(Step step) {
    var id = new Uuid(0, step.number("id"));
    var old = image.topics().getTopic(id);
    var delta = delta();
    if (step.number("partitions") == 0) delta.replay(new RemoveTopicRecord().setTopicId(id));
    else if (old == null) delta.replay(new TopicRecord().setName(step.text("name")).setTopicId(id));
    for (int i = old == null ? 0 : old.partitions().size(); i < step.number("partitions"); i++) {
      delta.replay(new PartitionRecord().setTopicId(id).setPartitionId(i));
    }
    publish(delta);
    if (step.number("partitions") > 0) return;
    var deleted = List.of(new GroupCoordinatorShard.DeletedTopic(id, step.text("name")));
    release.runtime.scheduleWriteOperation("delete", GroupsRelease.HOME, shard -> shard.onTopicsDeleted(deleted));
  }

  private static Stream<String> items(String list) {
    return Stream.of(list.split("[,+]")).filter(item -> !item.isEmpty());
  }

  private void beat(Step step) {
    var request = new ConsumerGroupHeartbeatRequestData().setGroupId(GROUP).setMemberId(step.text("memberId"))
        .setMemberEpoch(step.number("epoch")).setInstanceId(step.text("instance"))
        .setRebalanceTimeoutMs(step.number("rebalance", -1)).setSubscribedTopicRegex(step.text("pattern"))
        .setServerAssignor(step.text("assignor"));
    if (step.text("topics") != null) request.setSubscribedTopicNames(items(step.text("topics")).toList());
    if (step.text("owned") != null) {
      request.setTopicPartitions(items(step.text("owned")).map(item -> item.split("\\."))
          .map(parts -> new ConsumerGroupHeartbeatRequestData.TopicPartitions()
              .setTopicId(new Uuid(0, Long.parseLong(parts[0]))).setPartitions(List.of(Integer.parseInt(parts[1]))))
          .toList());
    }
    var context = context(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, step.text("client"));
    reportResponse(step, coordinator.consumerGroupHeartbeat(context, request), response -> {
      if (response.errorCode() != 0) return formatError(response.errorCode());
      if (response.assignment() == null) return "epoch=" + response.memberEpoch();
      return "epoch=" + response.memberEpoch() + " assigned=" + sorted(response.assignment().topicPartitions().stream()
          .flatMap(topic -> numbered(topic.topicId(), topic.partitions())));
    });
  }

  private static Stream<String> numbered(Uuid topic, List<Integer> partitions) {
    return partitions.stream().map(partition -> topic.getLeastSignificantBits() + "." + partition);
  }

  private static String sorted(Stream<String> items) {
    return items.sorted().collect(joining("+"));
  }

  /** Classic members use topic names, as in {@code a-0+b-1}. */
  private static List<TopicPartition> named(String list) {
    return items(list).map(item -> new TopicPartition(item.split("-")[0], Integer.parseInt(item.split("-")[1]))).toList();
  }

  @Override
  Subscription subscription(Step join) {
    return new Subscription(items(join.text("topic")).toList(), null, named(join.text("owned")));
  }

  @Override
  byte[] assignment(Step sync, int index) {
    String partitions = sync.text("gives").split(",", -1)[index];
    return Utils.toArray(ConsumerProtocol.serializeAssignment(new Assignment(named(partitions))));
  }

  @Override
  String formatAssignment(byte[] assignment) {
    if (assignment.length == 0) return "";
    return sorted(ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(assignment)).partitions().stream()
        .map(TopicPartition::toString));
  }

  @Override
  void identify(OffsetCommitRequestData.OffsetCommitRequestTopic topic) {
    topic.setTopicId(image.topics().getTopic(topic.name()).id());
  }

  private static String partitions(ConsumerGroupDescribeResponseData.Assignment assignment) {
    return sorted(assignment.topicPartitions().stream().flatMap(topic -> numbered(topic.topicId(), topic.partitions())));
  }

  @Override
  public String state() {
    var described = release.runtime.scheduleReadOperation("describe", GroupsRelease.HOME,
        (shard, replicated) -> shard.consumerGroupDescribe(List.of(GROUP), Long.MAX_VALUE));
    String classic = super.state();
    var group = described.getNow(null).get(0);
    if (group.errorCode() != 0) return classic;
    var members = group.members().stream().map(member -> brief(member.memberId()) + " epoch=" + member.memberEpoch()
        + " type=" + member.memberType() + " has=" + partitions(member.assignment())
        + " target=" + partitions(member.targetAssignment()) + " topics=" + sorted(member.subscribedTopicNames().stream())
        + " pattern=" + member.subscribedTopicRegex()).sorted();
    String head = "consumers state=" + group.groupState() + " groupEpoch=" + group.groupEpoch()
        + " assignmentEpoch=" + group.assignmentEpoch() + " assignor=" + group.assignorName();
    return Stream.concat(Stream.of(classic, head), members).collect(joining(" | "));
  }
}
