/** A scenario's `cluster` for tests whose faults hit only the services, so that replication plays no part. */
export const SMALL_CLUSTER = {
  zookeeper: 1,
  brokers: 1,
  config: {
    "default.replication.factor": 1,
    "offsets.topic.replication.factor": 1,
    "offsets.topic.num.partitions": 1,
  },
};
