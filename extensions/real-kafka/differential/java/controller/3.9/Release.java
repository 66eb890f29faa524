package org.apache.kafka.controller;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.metadata.BrokerRegistrationReply;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;

/** The 3.9 variant of the calls that differ between releases. */
final class Release {
  private Release() {}

  static FeatureControlManager features(boolean keepsEligible) {
    if (keepsEligible) throw new IllegalArgumentException("no production metadata version of 3.9 supports eligible leader replicas");
    return new FeatureControlManager.Builder().setMetadataVersion(MetadataVersion.latestProduction()).build();
  }

  static ConfigurationControlManager configs(KafkaConfigSchema schema, FeatureControlManager features) {
    return new ConfigurationControlManager.Builder().setKafkaConfigSchema(schema).build();
  }

  static ClusterControlManager cluster(
      FeatureControlManager features, Time time, long sessionNs, ReplicationControlManager[] replication) {
    return new ClusterControlManager.Builder().setClusterId("c").setTime(time).setSessionTimeoutNs(sessionNs)
        .setFeatureControlManager(features)
        .setBrokerUncleanShutdownHandler((id, records) -> replication[0].handleBrokerUncleanShutdown(id, records))
        .build();
  }

  static ControllerResult<BrokerRegistrationReply> register(ClusterControlManager cluster,
      FeatureControlManager features, BrokerRegistrationRequestData request, long offset) {
    return cluster.registerBroker(request, offset, features.finalizedFeatures(Long.MAX_VALUE));
  }

  static void recordHeartbeat(ClusterControlManager cluster, int broker, long epoch) {}

  /** Returns whether more brokers may need fencing. */
  static boolean fenceOne(ReplicationControlManager replication, List<ApiMessageAndVersion> records) {
    records.addAll(replication.maybeFenceOneStaleBroker().records());
    return !records.isEmpty();
  }

  static ControllerResult<CreateTopicsResponseData> create(ReplicationControlManager replication,
      ControllerRequestContext context, CreateTopicsRequestData request, Set<String> describable) {
    return replication.createTopics(context, request, describable);
  }

  static boolean replay(ReplicationControlManager replication, Object message) {
    return false;
  }

  static List<ApiMessageAndVersion> configure(ConfigurationControlManager configs,
      Map<ConfigResource, Map<String, Map.Entry<OpType, String>>> changes) {
    return configs.incrementalAlterConfigs(changes, false).records();
  }
}
