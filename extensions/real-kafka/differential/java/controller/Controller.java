package org.apache.kafka.controller;

import java.io.IOException;
import java.util.AbstractMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.metadata.BrokerRegistrationChangeRecord;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.metadata.BrokerHeartbeatReply;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import trial.ManualClock;
import trial.Side;
import trial.Step;

/** The active KRaft controller's decisions about brokers and partitions, without a quorum. */
public final class Controller implements Side.Subject {
  private static final String MIN_ISR = "min.insync.replicas";
  private static final String UNCLEAN = "unclean.leader.election.enable";
  private static final KafkaConfigSchema SCHEMA = new KafkaConfigSchema(
      Map.of(ConfigResource.Type.TOPIC, new ConfigDef()
          .define(MIN_ISR, ConfigDef.Type.INT, 1, ConfigDef.Importance.LOW, "")
          .define(UNCLEAN, ConfigDef.Type.BOOLEAN, false, ConfigDef.Importance.LOW, "")),
      Map.of());
  private static final ControllerRequestContext CONTEXT = new ControllerRequestContext(
      new RequestHeaderData().setRequestApiVersion((short) 3), KafkaPrincipal.ANONYMOUS, OptionalLong.empty());
  private static final long SESSION_NS = 9_000_000_000L;
  /** Stands for an ISR member whose broker epoch is not given. */
  private static final int UNSAID = 9;

  private final ManualClock clock = new ManualClock();
  private final FeatureControlManager features;
  private final ConfigurationControlManager configs;
  private final ClusterControlManager cluster;
  private final ReplicationControlManager replication;
  private long offset = 1;
  private final TreeMap<String, Integer> topics = new TreeMap<>();
  private final Map<Integer, Long> incarnations = new HashMap<>();

  private Controller(boolean keepsEligible) {
    features = Release.features(keepsEligible);
    configs = Release.configs(SCHEMA, features);
    ReplicationControlManager[] later = new ReplicationControlManager[1];
    cluster = Release.cluster(features, clock, SESSION_NS, later);
    replication = later[0] = new ReplicationControlManager.Builder()
        .setConfigurationControl(configs).setClusterControl(cluster).setFeatureControl(features).build();
    cluster.activate();
  }

  public static void main(String[] args) throws IOException {
    Side.serve(run -> new Controller(run.flag("elr")));
  }

  /** Replays records, as the controller does after writing them. */
  private void write(List<ApiMessageAndVersion> records) {
    for (ApiMessageAndVersion record : records) {
      ApiMessage message = record.message();
      long at = offset++;
      if (message instanceof RegisterBrokerRecord one) cluster.replay(one, at);
      else if (message instanceof BrokerRegistrationChangeRecord one) cluster.replay(one);
      else if (message instanceof TopicRecord one) replication.replay(one);
      else if (message instanceof PartitionRecord one) replication.replay(one);
      else if (message instanceof PartitionChangeRecord one) replication.replay(one);
      else if (message instanceof RemoveTopicRecord one) replication.replay(one);
      else if (message instanceof ConfigRecord one) configs.replay(one);
      else if (!Release.replay(replication, message)) throw new IllegalStateException("unexpected record " + message);
    }
  }

  private static String error(int code) {
    return code == 0 ? "ok" : Errors.forCode((short) code).name();
  }

  private long epoch(int broker, int wrong) {
    BrokerRegistration known = cluster.registration(broker);
    return (known == null ? 0 : known.epoch()) + wrong;
  }

  @Override
  public String decide(Step step) {
    clock.pass(1);
    try {
      return switch (step.kind) {
        case "register" -> register(step);
        case "heartbeat" -> heartbeat(step);
        case "wait" -> pass(step.number("ms"));
        case "silence" -> silence(step);
        case "create" -> create(step);
        case "grow" -> grow(step);
        case "delete" -> delete(step);
        case "configure" -> configure(step);
        case "alter-partition" -> alterPartition(step);
        case "elect" -> elect(step);
        case "reassign" -> reassign(step);
        case "balance" -> written(replication.maybeBalancePartitionLeaders());
        case "elect-missing" -> written(replication.maybeElectUncleanLeaders());
        default -> throw new IllegalArgumentException(step.kind);
      };
    } catch (ApiException error) {
      return Errors.forException(error).name();
    }
  }

  private String written(ControllerResult<?> result) {
    write(result.records());
    return "ok";
  }

  private String register(Step step) {
    int broker = step.number("broker");
    long incarnation = incarnations.getOrDefault(broker, 0L) + (step.flag("sameLife") ? 0 : 1);
    var request = new BrokerRegistrationRequestData().setBrokerId(broker).setClusterId("c")
        .setIncarnationId(new Uuid(broker, incarnation)).setLogDirs(List.of(new Uuid(broker + 1000, 1)))
        .setPreviousBrokerEpoch(step.flag("clean") ? epoch(broker, 0) : -1);
    features.finalizedFeatures(Long.MAX_VALUE).featureMap().forEach((name, level) -> request.features()
        .add(new BrokerRegistrationRequestData.Feature().setName(name)
            .setMinSupportedVersion((short) 0).setMaxSupportedVersion(level)));
    write(Release.register(cluster, features, request, offset).records());
    incarnations.put(broker, incarnation);
    return "ok";
  }

  private String heartbeat(Step step) {
    int broker = step.number("broker");
    if (cluster.registration(broker) == null) return "STALE_BROKER_EPOCH";
    long epoch = epoch(broker, step.number("wrongEpoch", 0));
    long registered = cluster.registerBrokerRecordOffset(broker).orElse(0);
    long read = switch (step.text("read", "all")) {
      case "nothing" -> registered - 1;
      case "registration" -> registered;
      default -> offset - 1;
    };
    Release.recordHeartbeat(cluster, broker, epoch);
    var request = new BrokerHeartbeatRequestData().setBrokerId(broker).setBrokerEpoch(epoch)
        .setCurrentMetadataOffset(read).setWantFence(step.flag("wantFence"))
        .setWantShutDown(step.flag("wantShutDown"));
    ControllerResult<BrokerHeartbeatReply> result = replication.processBrokerHeartbeat(request, registered);
    write(result.records());
    BrokerHeartbeatReply reply = result.response();
    if (reply.inControlledShutdown()) {
      cluster.heartbeatManager().maybeUpdateControlledShutdownOffset(broker, offset - 1);
    }
    return "ok" + (reply.isCaughtUp() ? ",isCaughtUp" : "") + (reply.isFenced() ? ",isFenced" : "")
        + (reply.shouldShutDown() ? ",shouldShutDown" : "");
  }

  private String silence(Step step) {
    clock.pass(9_500);
    for (int broker : step.numbers("heard")) {
      Release.recordHeartbeat(cluster, broker, epoch(broker, 0));
      replication.processExpiredBrokerHeartbeat(new BrokerHeartbeatRequestData().setBrokerId(broker)
          .setBrokerEpoch(epoch(broker, 0)).setCurrentMetadataOffset(offset - 1));
    }
    return pass(0);
  }

  private String pass(long ms) {
    clock.pass(ms);
    for (boolean more = true; more; ) {
      List<ApiMessageAndVersion> records = new java.util.ArrayList<>();
      more = Release.fenceOne(replication, records);
      write(records);
    }
    return "ok";
  }

  private String create(Step step) {
    String name = step.text("topic");
    var topic = new CreateTopicsRequestData.CreatableTopic().setName(name)
        .setNumPartitions(-1).setReplicationFactor((short) -1);
    String[] lists = step.text("replicas").split("/", -1);
    for (int i = 0; i < lists.length; i++) {
      topic.assignments().add(new CreateTopicsRequestData.CreatableReplicaAssignment()
          .setPartitionIndex(i).setBrokerIds(Step.numbersOf(lists[i])));
    }
    for (String key : List.of(MIN_ISR, UNCLEAN)) {
      String value = step.text(key);
      if (value == null) continue;
      topic.configs().add(new CreateTopicsRequestData.CreatableTopicConfig().setName(key).setValue(value));
    }
    var request = new CreateTopicsRequestData();
    request.topics().add(topic);
    var result = Release.create(replication, CONTEXT, request, Set.of(name));
    int code = result.response().topics().iterator().next().errorCode();
    write(result.records());
    if (code == 0) topics.put(name, lists.length);
    return error(code);
  }

  private String grow(Step step) {
    String name = step.text("topic");
    int count = step.number("count");
    var added = new CreatePartitionsRequestData.CreatePartitionsAssignment().setBrokerIds(step.numbers("replicas"));
    var result = replication.createPartitions(CONTEXT, List.of(new CreatePartitionsRequestData.CreatePartitionsTopic()
        .setName(name).setCount(count).setAssignments(List.of(added))));
    write(result.records());
    int code = result.response().get(0).errorCode();
    if (code == 0) topics.put(name, count);
    return error(code);
  }

  private String delete(Step step) {
    String name = step.text("topic");
    Uuid id = replication.getTopicId(name);
    if (id == null) return "UNKNOWN_TOPIC_OR_PARTITION";
    var result = replication.deleteTopics(CONTEXT, List.of(id));
    write(result.records());
    topics.remove(name);
    return error(result.response().get(id).error().code());
  }

  private String configure(Step step) {
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, step.text("topic"));
    String value = step.text("value");
    Map.Entry<OpType, String> change = new AbstractMap.SimpleEntry<>(value == null ? OpType.DELETE : OpType.SET, value);
    write(Release.configure(configs, Map.of(topic, Map.of(step.text("key"), change))));
    return "ok";
  }

  private String alterPartition(Step step) {
    int broker = step.number("broker");
    Uuid topic = replication.getTopicId(step.text("topic"));
    var requested = new AlterPartitionRequestData.PartitionData().setPartitionIndex(step.number("partition"))
        .setLeaderEpoch(step.number("leaderEpoch")).setPartitionEpoch(step.number("partitionEpoch"))
        .setLeaderRecoveryState((byte) step.number("leaderRecoveryState", 0));
    List<Integer> members = step.numbers("newIsr");
    List<Integer> wrong = step.numbers("wrongEpochs");
    for (int i = 0; i < members.size(); i++) {
      int by = i < wrong.size() ? wrong.get(i) : 0;
      requested.newIsrWithEpochs().add(new AlterPartitionRequestData.BrokerState().setBrokerId(members.get(i))
          .setBrokerEpoch(by == UNSAID ? -1 : epoch(members.get(i), by)));
    }
    var result = replication.alterPartition(CONTEXT, new AlterPartitionRequestData().setBrokerId(broker)
        .setBrokerEpoch(epoch(broker, step.number("wrongEpoch", 0)))
        .setTopics(List.of(new AlterPartitionRequestData.TopicData()
            .setTopicId(topic == null ? new Uuid(7, 7) : topic).setPartitions(List.of(requested)))));
    write(result.records());
    return error(result.response().topics().get(0).partitions().get(0).errorCode());
  }

  private String elect(Step step) {
    var which = new ElectLeadersRequestData.TopicPartitionsCollection();
    which.add(new ElectLeadersRequestData.TopicPartitions().setTopic(step.text("topic"))
        .setPartitions(List.of(step.number("partition"))));
    var result = replication.electLeaders(new ElectLeadersRequestData()
        .setElectionType((byte) (step.text("type").equals("unclean") ? 1 : 0)).setTopicPartitions(which));
    write(result.records());
    return error(result.response().replicaElectionResults().get(0).partitionResult().get(0).errorCode());
  }

  private String reassign(Step step) {
    var partition = new AlterPartitionReassignmentsRequestData.ReassignablePartition()
        .setPartitionIndex(step.number("partition"))
        .setReplicas(step.text("replicas") == null ? null : step.numbers("replicas"));
    var result = replication.alterPartitionReassignments(new AlterPartitionReassignmentsRequestData()
        .setTopics(List.of(new AlterPartitionReassignmentsRequestData.ReassignableTopic()
            .setName(step.text("topic")).setPartitions(List.of(partition)))));
    write(result.records());
    return error(result.response().responses().get(0).partitions().get(0).errorCode());
  }

  // --- the state that is compared
  // --------------------------------------------------------------------

  private static void list(StringBuilder out, String name, int[] ids) {
    if (ids.length == 0 && !name.equals("isr")) return;
    out.append(' ').append(name).append('=');
    for (int i = 0; i < ids.length; i++) (i == 0 ? out : out.append(',')).append(ids[i]);
  }

  @Override
  public String state() {
    StringBuilder out = new StringBuilder(400);
    out.append("brokers");
    for (int id = 1; id <= 6; id++) {
      BrokerRegistration broker = cluster.registration(id);
      if (broker == null) continue;
      out.append(' ').append(id).append(broker.fenced() ? "=fenced" : broker.inControlledShutdown() ? "=stopping" : "=active");
    }
    for (Map.Entry<String, Integer> topic : topics.entrySet()) {
      Uuid id = replication.getTopicId(topic.getKey());
      for (int i = 0; i < topic.getValue(); i++) {
        PartitionRegistration p = replication.getPartition(id, i);
        out.append(" | ").append(topic.getKey()).append('-').append(i).append(" leader=").append(p.leader)
            .append(" leaderEpoch=").append(p.leaderEpoch).append(" partitionEpoch=").append(p.partitionEpoch);
        list(out, "replicas", p.replicas);
        list(out, "isr", p.isr);
        list(out, "addingReplicas", p.addingReplicas);
        list(out, "removingReplicas", p.removingReplicas);
        list(out, "eligibleLeaderReplicas", p.elr);
        list(out, "lastKnownElr", p.lastKnownElr);
        if (p.leaderRecoveryState == LeaderRecoveryState.RECOVERING) out.append(" recovering=true");
      }
    }
    return out.toString();
  }
}
