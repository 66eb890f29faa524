/** REST v3: clusters, brokers, topics and partitions. Every resource links to itself. */
import { type Context, Hono } from "hono";
import * as z from "zod";
import type { KafkaClient, Metadata } from "../client/client.ts";
import {
  addPartitions,
  createTopic,
  deleteTopic,
  describeTopic,
  describeTopics,
  type PartitionPlace,
  type TopicDescription,
} from "../client/topics.ts";
import { numberOf, Problem, read } from "./problem.ts";

const CREATE = z.object({
  topic_name: z.string().min(1),
  partitions_count: z.int().min(1).optional(),
  replication_factor: z.int().min(1).optional(),
  configs: z.array(z.object({ name: z.string(), value: z.string().nullable() })).default([]),
  /** Replicas by partition number. This also determines the partition count. */
  replicas_assignments: z.record(z.string().regex(/^\d+$/), z.array(z.int()).min(1)).optional(),
  validate_only: z.boolean().default(false),
});
const GROW = z.object({ partitions_count: z.int().min(1) });

export interface Resource {
  readonly metadata: { readonly self: string };
}

/** Builds a resource with a self link. `kind` uses Confluent's names. */
export function resource<F extends object>(
  context: Context,
  kind: string,
  path: string,
  fields: F,
) {
  return { kind, metadata: { self: link(context, path), resource_name: null }, ...fields };
}

export function list(context: Context, kind: string, path: string, data: readonly Resource[]) {
  return { kind, metadata: { self: link(context, path), next: null }, data };
}

export function link(context: Context, path: string): string {
  return `${new URL(context.req.url).origin}/v3/${path}`;
}

/** Throws Problem unless the path names this cluster. */
async function metadataOf(client: KafkaClient, context: Context): Promise<Metadata> {
  const metadata = await client.metadata([]);
  const { clusterId } = metadata;
  if (context.req.param("cluster") === clusterId) return metadata;
  throw new Problem(
    404,
    404,
    `unknown cluster ${context.req.param("cluster")}; this cluster is ${clusterId}`,
  );
}

/** Returns the cluster ID. Throws Problem unless the path names this cluster. */
export async function clusterOf(client: KafkaClient, context: Context): Promise<string> {
  return (await metadataOf(client, context)).clusterId as string;
}

/** Returns the broker named in the path. Throws Problem if it does not exist. */
export async function brokerOf(client: KafkaClient, context: Context) {
  const { brokers } = await metadataOf(client, context);
  const wanted = numberOf(context.req.param("broker") ?? "", "broker_id");
  const found = brokers.find(({ nodeId }) => nodeId === wanted);
  if (found === undefined) throw new Problem(404, 404, `no broker ${wanted}`);
  return found;
}

export function clustersV3(client: KafkaClient): Hono {
  const app = new Hono();
  const topicOf = (context: Context) => describeTopic(client, context.req.param("topic") ?? "");

  const cluster = (context: Context, { clusterId, controllerId }: Metadata) => {
    const id = clusterId ?? "";
    const own = `clusters/${id}`;
    const related = (path: string) => ({ related: link(context, `${own}/${path}`) });
    return resource(context, "KafkaCluster", own, {
      cluster_id: id,
      controller: related(`brokers/${controllerId}`),
      brokers: related("brokers"),
      consumer_groups: related("consumer-groups"),
      topics: related("topics"),
    });
  };
  app.get("/clusters", async (context) => {
    const data = [cluster(context, await client.metadata([]))];
    return context.json(list(context, "KafkaClusterList", "clusters", data));
  });
  app.get("/clusters/:cluster", async (context) => {
    return context.json(cluster(context, await metadataOf(client, context)));
  });

  const broker = (context: Context, id: string, one: Metadata["brokers"][number]) => {
    const { nodeId, host, port, rack } = one;
    const own = `clusters/${id}/brokers/${nodeId}`;
    const configs = { related: link(context, `${own}/configs`) };
    const fields = { cluster_id: id, broker_id: nodeId, host, port, rack, configs };
    return resource(context, "KafkaBroker", own, fields);
  };
  app.get("/clusters/:cluster/brokers", async (context) => {
    const { clusterId, brokers } = await metadataOf(client, context);
    const data = brokers.map((one) => broker(context, clusterId as string, one));
    return context.json(list(context, "KafkaBrokerList", `clusters/${clusterId}/brokers`, data));
  });
  app.get("/clusters/:cluster/brokers/:broker", async (context) => {
    const id = await clusterOf(client, context);
    return context.json(broker(context, id, await brokerOf(client, context)));
  });

  const topics = "/clusters/:cluster/topics";
  const written = (context: Context, id: string, topic: TopicDescription) => {
    const own = `clusters/${id}/topics/${encodeURIComponent(topic.name)}`;
    return resource(context, "KafkaTopic", own, {
      cluster_id: id,
      topic_name: topic.name,
      is_internal: topic.isInternal,
      replication_factor: topic.partitions[0]?.replicas.length ?? 0,
      partitions_count: topic.partitions.length,
      partitions: { related: link(context, `${own}/partitions`) },
      configs: { related: link(context, `${own}/configs`) },
    });
  };
  app.get(topics, async (context) => {
    const id = await clusterOf(client, context);
    const data = (await describeTopics(client, null)).map((one) => written(context, id, one));
    return context.json(list(context, "KafkaTopicList", `clusters/${id}/topics`, data));
  });
  app.post(topics, async (context) => {
    const id = await clusterOf(client, context);
    const body = await read(context, CREATE);
    const configs = body.configs.flatMap(({ name, value }): [string, string][] =>
      value === null ? [] : [[name, value]],
    );
    const assignment = assignmentOf(body.replicas_assignments);
    await createTopic(client, {
      name: body.topic_name,
      ...(assignment === null ? {} : { assignment }),
      partitions: body.partitions_count ?? -1,
      replicationFactor: body.replication_factor ?? -1,
      configs: new Map(configs),
      validateOnly: body.validate_only,
    });
    if (body.validate_only) return context.body(null, 204);
    return context.json(written(context, id, await describeTopic(client, body.topic_name)), 201);
  });
  app.get(`${topics}/:topic`, async (context) => {
    const id = await clusterOf(client, context);
    return context.json(written(context, id, await topicOf(context)));
  });
  app.patch(`${topics}/:topic`, async (context) => {
    const id = await clusterOf(client, context);
    const { name } = await topicOf(context);
    const { partitions_count: count } = await read(context, GROW);
    await addPartitions(client, name, count);
    return context.json(written(context, id, await topicOf(context)));
  });
  app.delete(`${topics}/:topic`, async (context) => {
    await clusterOf(client, context);
    await deleteTopic(client, (await topicOf(context)).name);
    return context.body(null, 204);
  });

  const partition = (context: Context, id: string, topic: string, place: PartitionPlace) => {
    const own = `clusters/${id}/topics/${encodeURIComponent(topic)}/partitions/${place.partition}`;
    return resource(context, "KafkaPartition", own, {
      cluster_id: id,
      topic_name: topic,
      partition_id: place.partition,
      leader:
        place.leader < 0 ? null : { related: link(context, `${own}/replicas/${place.leader}`) },
      replicas: { related: link(context, `${own}/replicas`) },
    });
  };
  app.get(`${topics}/:topic/partitions`, async (context) => {
    const id = await clusterOf(client, context);
    const { name, partitions } = await topicOf(context);
    const data = partitions.map((place) => partition(context, id, name, place));
    const path = `clusters/${id}/topics/${encodeURIComponent(name)}/partitions`;
    return context.json(list(context, "KafkaPartitionList", path, data));
  });
  const placeOf = async (context: Context) => {
    const topic = await topicOf(context);
    const wanted = numberOf(context.req.param("partition") ?? "", "partition_id");
    const place = topic.partitions.find((one) => one.partition === wanted);
    if (place === undefined) throw new Problem(404, 404, `no partition ${topic.name}-${wanted}`);
    return { topic: topic.name, place };
  };
  app.get(`${topics}/:topic/partitions/:partition`, async (context) => {
    const id = await clusterOf(client, context);
    const { topic, place } = await placeOf(context);
    return context.json(partition(context, id, topic, place));
  });
  const replicasOf = async (context: Context) => {
    const id = await clusterOf(client, context);
    const { topic, place } = await placeOf(context);
    const name = encodeURIComponent(topic);
    const own = `clusters/${id}/topics/${name}/partitions/${place.partition}/replicas`;
    const data = place.replicas.map((broker) =>
      resource(context, "KafkaReplica", `${own}/${broker}`, {
        cluster_id: id,
        topic_name: topic,
        partition_id: place.partition,
        broker_id: broker,
        is_leader: broker === place.leader,
        is_in_sync: place.isr.includes(broker),
      }),
    );
    return { own, place, data };
  };
  const replicas = `${topics}/:topic/partitions/:partition/replicas`;
  app.get(replicas, async (context) => {
    const { own, data } = await replicasOf(context);
    return context.json(list(context, "KafkaReplicaList", own, data));
  });
  app.get(`${replicas}/:broker`, async (context) => {
    const { place, data } = await replicasOf(context);
    const broker = numberOf(context.req.param("broker"), "broker_id");
    const found = data[place.replicas.indexOf(broker)];
    if (found === undefined) throw new Problem(404, 404, `broker ${broker} has no replica`);
    return context.json(found);
  });

  return app;
}

/** Returns null to let the brokers assign replicas. Throws Problem if a partition is missing. */
function assignmentOf(written: z.infer<typeof CREATE>["replicas_assignments"]): number[][] | null {
  const places = Object.entries(written ?? {}).sort(([a], [b]) => Number(a) - Number(b));
  if (places.length === 0) return null;
  if (places.some(([partition], i) => Number(partition) !== i)) {
    throw new Problem(
      422,
      422,
      "replicas_assignments: expected consecutive partitions starting at 0",
    );
  }
  return places.map(([, brokers]) => brokers);
}
