package org.apache.kafka.coordinator.group;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;
import trial.ManualTimer;
import trial.SeededRandomness;
import trial.Side;
import trial.Step;

/** One group that uses the classic protocol, on the default coordinator of this release. */
public class Groups implements Side.Subject {
  static final String GROUP = "g";
  /** The common prefix of all dictated UUIDs. Steps abbreviate it as a dot. */
  private static final String UUID_START = "-00000000-0000-4000-8000-0000000000";

  final ManualTimer timer = new ManualTimer();
  final GroupsRelease release;
  final GroupCoordinator coordinator;
  /** The responses that were sent during this step, including those to earlier requests. */
  private final List<String> responses = new ArrayList<>();

  Groups(Step setup) {
    release = new GroupsRelease(setup, timer);
    coordinator = release.coordinator;
    release.load();
    timer.advanceClock(0);
  }

  public static void main(String[] args) throws IOException {
    Side.serve(Groups::new);
  }

  @Override
  public String decide(Step step) {
    responses.clear();
    timer.advanceClock(step.number("ms", 1));
    switch (step.kind) {
      case "wait" -> {}
      case "replicas" -> release.replicas(step.text("are"));
      case "move" -> {
        release.unload();
        timer.advanceClock(0);
        timer.close();
        release.load();
      }
      case "join" -> join(step);
      case "sync" -> sync(step);
      case "heartbeat" -> heartbeat(step);
      case "leave" -> leave(step);
      case "commit" -> commit(step);
      case "fetch" -> reportResponse(step, fetch(true, step), Groups::offsets);
      case "deleteOffset" -> deleteOffset(step);
      case "deleteGroup" -> reportResponse(step,
          coordinator.deleteGroups(context(ApiKeys.DELETE_GROUPS, 2, ""), List.of(GROUP), GroupsRelease.BUFFERS),
          results -> formatError(results.find(GROUP).errorCode()));
      default -> other(step);
    }
    timer.advanceClock(0);
    return responses.isEmpty() ? "-" : responses.stream().sorted().collect(joining("; "));
  }

  /** Executes a step that only a subclass knows. */
  void other(Step step) {
    throw new IllegalArgumentException(step.kind);
  }

  Subscription subscription(Step join) {
    return new Subscription(List.of(join.text("topic")));
  }

  /** Returns the bytes that the leader's SyncGroup request has for the member at this index. */
  byte[] assignment(Step sync, int index) {
    return (sync.text("assigns").split(",")[index] + "@" + sync.number("generation")).getBytes(ISO_8859_1);
  }

  String formatAssignment(byte[] assignment) {
    return new String(assignment, ISO_8859_1);
  }

  <T> void reportResponse(Step step, CompletableFuture<T> result, Function<T, String> words) {
    result.whenComplete((response, error) -> responses.add(step.text("client") + " " + step.kind + " "
        + (error == null ? words.apply(response) : Errors.forException(error).name())));
  }

  private void join(Step step) {
    SeededRandomness.dictate(step.number("uuid"));
    var request = new JoinGroupRequestData().setGroupId(GROUP).setProtocolType("consumer")
        .setMemberId(whole(step.text("member"))).setGroupInstanceId(step.text("instance"))
        .setSessionTimeoutMs(step.number("session")).setRebalanceTimeoutMs(step.number("rebalance"));
    byte[] metadata = Utils.toArray(ConsumerProtocol.serializeSubscription(subscription(step)));
    for (String name : step.text("protocols").split(",")) {
      request.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName(name).setMetadata(metadata));
    }
    var context = context(ApiKeys.JOIN_GROUP, step.flag("old") ? 3 : 9, step.text("client"));
    reportResponse(step, coordinator.joinGroup(context, request, GroupsRelease.BUFFERS), response -> {
      if (response.errorCode() != 0) return formatError(response.errorCode());
      return "as=" + brief(response.memberId()) + " generation=" + response.generationId() + " " + response.protocolName()
          + " leader=" + brief(response.leader()) + " members=" + response.members().size()
          + (response.skipAssignment() ? " skip" : "");
    });
  }

  private void sync(Step step) {
    var request = new SyncGroupRequestData().setGroupId(GROUP).setGenerationId(step.number("generation"))
        .setMemberId(whole(step.text("member"))).setGroupInstanceId(step.text("instance"));
    for (String member : step.text("assigns").split(",")) {
      request.assignments().add(new SyncGroupRequestData.SyncGroupRequestAssignment().setMemberId(whole(member))
          .setAssignment(assignment(step, request.assignments().size())));
    }
    reportResponse(step, coordinator.syncGroup(context(ApiKeys.SYNC_GROUP, 5, ""), request, GroupsRelease.BUFFERS),
        response -> formatError(response.errorCode()) + " [" + formatAssignment(response.assignment()) + "]");
  }

  private void heartbeat(Step step) {
    var request = new HeartbeatRequestData().setGroupId(GROUP).setGenerationId(step.number("generation"))
        .setMemberId(whole(step.text("member"))).setGroupInstanceId(step.text("instance"));
    reportResponse(step, coordinator.heartbeat(context(ApiKeys.HEARTBEAT, 4, ""), request), response -> formatError(response.errorCode()));
  }

  private void leave(Step step) {
    var member = new LeaveGroupRequestData.MemberIdentity()
        .setMemberId(whole(step.text("member"))).setGroupInstanceId(step.text("instance"));
    var request = new LeaveGroupRequestData().setGroupId(GROUP).setMembers(List.of(member));
    reportResponse(step, coordinator.leaveGroup(context(ApiKeys.LEAVE_GROUP, 5, ""), request),
        response -> formatError(response.errorCode() != 0 ? response.errorCode() : response.members().get(0).errorCode()));
  }

  /** Adds the topic ID, as a broker does before it passes a commit to the coordinator. */
  void identify(OffsetCommitRequestData.OffsetCommitRequestTopic topic) {}

  private void commit(Step step) {
    var partition = new OffsetCommitRequestData.OffsetCommitRequestPartition()
        .setPartitionIndex(step.number("partition", 0)).setCommittedOffset(step.number("offset"));
    var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic()
        .setName(step.text("topic")).setPartitions(List.of(partition));
    identify(topic);
    var request = new OffsetCommitRequestData().setGroupId(GROUP).setGenerationIdOrMemberEpoch(step.number("generation"))
        .setMemberId(whole(step.text("member"))).setGroupInstanceId(step.text("instance")).setTopics(List.of(topic));
    reportResponse(step, coordinator.commitOffsets(context(ApiKeys.OFFSET_COMMIT, step.number("version", 8), ""), request, GroupsRelease.BUFFERS),
        response -> formatError(response.topics().get(0).partitions().get(0).errorCode()));
  }

  private void deleteOffset(Step step) {
    var request = new OffsetDeleteRequestData().setGroupId(GROUP);
    request.topics().add(new OffsetDeleteRequestData.OffsetDeleteRequestTopic().setName(step.text("topic"))
        .setPartitions(List.of(new OffsetDeleteRequestData.OffsetDeleteRequestPartition())));
    reportResponse(step, coordinator.deleteOffsets(context(ApiKeys.OFFSET_DELETE, 0, ""), request, GroupsRelease.BUFFERS),
        response -> formatError(response.errorCode() != 0
            ? response.errorCode()
            : response.topics().find(step.text("topic")).partitions().find(0).errorCode()));
  }

  private CompletableFuture<OffsetFetchResponseData.OffsetFetchResponseGroup> fetch(boolean requireStable, Step sender) {
    var request = new OffsetFetchRequestData.OffsetFetchRequestGroup().setGroupId(GROUP)
        .setMemberId(sender.text("memberId")).setMemberEpoch(sender.number("epoch", -1));
    for (String topic : List.of("a", "b")) {
      request.topics().add(new OffsetFetchRequestData.OffsetFetchRequestTopics().setName(topic).setPartitionIndexes(List.of(0)));
    }
    return coordinator.fetchOffsets(context(ApiKeys.OFFSET_FETCH, 8, ""), request, requireStable);
  }

  private static String offsets(OffsetFetchResponseData.OffsetFetchResponseGroup response) {
    if (response.errorCode() != 0) return formatError(response.errorCode());
    return response.topics().stream().map(topic -> {
      var partition = topic.partitions().get(0);
      return topic.name() + "=" + (partition.errorCode() == 0 ? partition.committedOffset() : formatError(partition.errorCode()));
    }).sorted().collect(joining(" "));
  }

  @Override
  public String state() {
    var described = release.describe(context(ApiKeys.DESCRIBE_GROUPS, 5, ""));
    var committed = fetch(false, new Step("admin"));
    timer.advanceClock(0);
    var group = described.getNow(null).get(0);
    String members = group.members().stream()
        .map(member -> brief(member.memberId()) + "[" + formatAssignment(member.memberAssignment()) + "]")
        .sorted().collect(joining(","));
    return "group state=" + group.groupState() + " type=" + group.protocolType() + " protocol=" + group.protocolData()
        + " members=" + members + " | offsets " + offsets(committed.getNow(null));
  }

  static RequestContext context(ApiKeys api, int version, String client) {
    return new RequestContext(new RequestHeader(api, (short) version, client, 0), "", InetAddress.getLoopbackAddress(),
        KafkaPrincipal.ANONYMOUS, new ListenerName("clients"), SecurityProtocol.PLAINTEXT, ClientInformation.EMPTY, false);
  }

  static String formatError(short errorCode) {
    return errorCode == 0 ? "ok" : Errors.forCode(errorCode).name();
  }

  private static String whole(String memberId) {
    return memberId.replace(".", UUID_START);
  }

  static String brief(String memberId) {
    return memberId.replace(UUID_START, ".");
  }
}
