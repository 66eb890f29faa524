package org.apache.kafka.controller;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.metadata.ClearElrRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.controller.metrics.QuorumControllerMetrics;
import org.apache.kafka.metadata.BrokerRegistrationReply;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;

/** The 4.x variant of the calls that differ between releases. */
final class Release {
  private Release() {}

  static FeatureControlManager features(boolean keepsEligible) {
    FeatureControlManager features = new FeatureControlManager.Builder().setQuorumFeatures(
        new QuorumFeatures(0, QuorumFeatures.defaultSupportedFeatureMap(true), List.of(0))).build();
    features.replay(new FeatureLevelRecord().setName(MetadataVersion.FEATURE_NAME)
        .setFeatureLevel(MetadataVersion.latestProduction().featureLevel()));
    if (keepsEligible) {
      features.replay(new FeatureLevelRecord().setName("eligible.leader.replicas.version").setFeatureLevel((short) 1));
    }
    return features;
  }

  static ConfigurationControlManager configs(KafkaConfigSchema schema, FeatureControlManager features) {
    return new ConfigurationControlManager.Builder().setKafkaConfigSchema(schema).setFeatureControl(features).build();
  }

  static ClusterControlManager cluster(
      FeatureControlManager features, Time time, long sessionNs, ReplicationControlManager[] replication) {
    return new ClusterControlManager.Builder().setClusterId("c").setTime(time).setSessionTimeoutNs(sessionNs)
        .setFeatureControlManager(features)
        .setMetrics(new QuorumControllerMetrics(Optional.empty(), time, 9000))
        .setBrokerShutdownHandler((id, clean, records) -> replication[0].handleBrokerShutdown(id, clean, records))
        .build();
  }

  static ControllerResult<BrokerRegistrationReply> register(ClusterControlManager cluster,
      FeatureControlManager features, BrokerRegistrationRequestData request, long offset) {
    return cluster.registerBroker(request, offset, features.finalizedFeatures(Long.MAX_VALUE), true);
  }

  static void recordHeartbeat(ClusterControlManager cluster, int broker, long epoch) {
    cluster.trackBrokerHeartbeat(broker, epoch);
  }

  /** Returns whether more brokers may need fencing. */
  static boolean fenceOne(ReplicationControlManager replication, List<ApiMessageAndVersion> records) {
    ControllerResult<Boolean> result = replication.maybeFenceOneStaleBroker();
    records.addAll(result.records());
    return result.response();
  }

  static ControllerResult<CreateTopicsResponseData> create(ReplicationControlManager replication,
      ControllerRequestContext context, CreateTopicsRequestData request, Set<String> describable) {
    return replication.createTopics(context, request, describable, false);
  }

  static boolean replay(ReplicationControlManager replication, Object message) {
    if (!(message instanceof ClearElrRecord record)) return false;
    replication.replay(record);
    return true;
  }

  static List<ApiMessageAndVersion> configure(ConfigurationControlManager configs,
      Map<ConfigResource, Map<String, Map.Entry<OpType, String>>> changes) {
    return configs.incrementalAlterConfigs(changes, false, false).records();
  }
}
