/** REST v3: consumer groups, their members and their lag. */
import { type Context, Hono } from "hono";
import type { KafkaClient } from "../client/client.ts";
import { describeGroup, type GroupDescription, listGroups } from "../client/groups.ts";
import { groupLag, type PartitionLag } from "../client/lag.ts";
import { clusterOf, link, list, type Resource, resource } from "./clusters-v3.ts";
import { Problem } from "./problem.ts";

const PARTITION = ":topic/partitions/:partition";

type Lister = (context: Context) => Promise<ReturnType<typeof list>>;

/** Serves a list at `path`, and each item at its self link. */
function listed(app: Hono, path: string, item: string, lister: Lister): void {
  const plain = (url: string) => decodeURIComponent(new URL(url).pathname);
  app.get(path, async (context) => context.json(await lister(context)));
  app.get(`${path}/${item}`, async (context) => {
    const { data } = await lister(context);
    const found = data.find(({ metadata }) => plain(metadata.self) === plain(context.req.url));
    if (found === undefined) throw new Problem(404, 404, `not found: ${context.req.path}`);
    return context.json(found);
  });
}

export function groupsV3(client: KafkaClient): Hono {
  const app = new Hono();
  const groups = "/clusters/:cluster/consumer-groups";

  const groupOf = async (context: Context): Promise<GroupDescription> => {
    const id = context.req.param("group") ?? "";
    const group = await describeGroup(client, id);
    if (group.state === "Dead") throw new Problem(404, 404, `no consumer group ${id}`);
    return group;
  };
  const pathOf = (cluster: string, group: string) =>
    `clusters/${cluster}/consumer-groups/${encodeURIComponent(group)}`;
  const written = (context: Context, cluster: string, group: GroupDescription) => {
    const own = pathOf(cluster, group.groupId);
    return resource(context, "KafkaConsumerGroup", own, {
      cluster_id: cluster,
      consumer_group_id: group.groupId,
      is_simple: group.assignor === "" && group.members.length === 0,
      partition_assignor: group.assignor,
      // Converts PreparingRebalance to PREPARING_REBALANCE.
      state: group.state.replaceAll(/(?<=[a-z])[A-Z]/g, "_$&").toUpperCase(),
      coordinator: { related: link(context, `clusters/${cluster}/brokers/${group.coordinator}`) },
      consumers: { related: link(context, `${own}/consumers`) },
      lag_summary: { related: link(context, `${own}/lag-summary`) },
    });
  };

  app.get(groups, async (context) => {
    const cluster = await clusterOf(client, context);
    const data: Resource[] = [];
    for (const { groupId } of await listGroups(client)) {
      data.push(written(context, cluster, await describeGroup(client, groupId)));
    }
    const path = `clusters/${cluster}/consumer-groups`;
    return context.json(list(context, "KafkaConsumerGroupList", path, data));
  });
  app.get(`${groups}/:group`, async (context) => {
    const cluster = await clusterOf(client, context);
    return context.json(written(context, cluster, await groupOf(context)));
  });
  listed(app, `${groups}/:group/consumers`, ":consumer", async (context) => {
    const cluster = await clusterOf(client, context);
    const { groupId, members } = await groupOf(context);
    const own = `${pathOf(cluster, groupId)}/consumers`;
    const data = members.map((member) =>
      resource(context, "KafkaConsumer", `${own}/${encodeURIComponent(member.memberId)}`, {
        cluster_id: cluster,
        consumer_group_id: groupId,
        consumer_id: member.memberId,
        instance_id: member.groupInstanceId,
        client_id: member.clientId,
        assignments: {
          related: link(context, `${own}/${encodeURIComponent(member.memberId)}/assignments`),
        },
      }),
    );
    return list(context, "KafkaConsumerList", own, data);
  });
  listed(app, `${groups}/:group/consumers/:consumer/assignments`, PARTITION, async (context) => {
    const cluster = await clusterOf(client, context);
    const { groupId, members } = await groupOf(context);
    const id = context.req.param("consumer") ?? "";
    const member = members.find(({ memberId }) => memberId === id);
    if (member === undefined) throw new Problem(404, 404, `${groupId} has no consumer ${id}`);
    const group = pathOf(cluster, groupId);
    const own = `${group}/consumers/${encodeURIComponent(id)}/assignments`;
    const data = member.partitions.map(({ topic, partition }) => {
      const place = `${topic}/partitions/${partition}`;
      return resource(context, "KafkaConsumerAssignment", `${own}/${place}`, {
        cluster_id: cluster,
        consumer_group_id: groupId,
        consumer_id: id,
        topic_name: topic,
        partition_id: partition,
        partition: { related: link(context, `clusters/${cluster}/topics/${place}`) },
        lag: { related: link(context, `${group}/lags/${place}`) },
      });
    });
    return list(context, "KafkaConsumerAssignmentList", own, data);
  });
  listed(app, `${groups}/:group/lags`, PARTITION, async (context) => {
    const cluster = await clusterOf(client, context);
    const group = await groupOf(context);
    const own = `${pathOf(cluster, group.groupId)}/lags`;
    const data = (await groupLag(client, group)).map((one) =>
      resource(context, "KafkaConsumerLag", `${own}/${one.topic}/partitions/${one.partition}`, {
        cluster_id: cluster,
        consumer_group_id: group.groupId,
        topic_name: one.topic,
        partition_id: one.partition,
        current_offset: one.current ?? 0,
        log_end_offset: one.end,
        lag: lagOf(one),
        ...memberOf(one, ""),
      }),
    );
    return list(context, "KafkaConsumerLagList", own, data);
  });
  app.get(`${groups}/:group/lag-summary`, async (context) => {
    const cluster = await clusterOf(client, context);
    const group = await groupOf(context);
    const lags = await groupLag(client, group);
    const [worst] = [...lags].sort((a, b) => lagOf(b) - lagOf(a));
    if (worst === undefined) throw new Problem(404, 404, `${group.groupId} has no partitions`);
    const own = `${pathOf(cluster, group.groupId)}/lag-summary`;
    return context.json(
      resource(context, "KafkaConsumerGroupLagSummary", own, {
        cluster_id: cluster,
        consumer_group_id: group.groupId,
        ...memberOf(worst, "max_lag_"),
        max_lag_topic_name: worst.topic,
        max_lag_partition_id: worst.partition,
        max_lag: lagOf(worst),
        total_lag: lags.reduce((sum, one) => sum + lagOf(one), 0),
      }),
    );
  });
  return app;
}

/** Without a committed offset, the whole log counts as lag. */
function lagOf({ lag, end }: PartitionLag): number {
  return lag ?? end ?? 0;
}

function memberOf({ member }: PartitionLag, prefix: string): object {
  return {
    [`${prefix}consumer_id`]: member?.memberId ?? "",
    [`${prefix}instance_id`]: member?.groupInstanceId ?? null,
    [`${prefix}client_id`]: member?.clientId ?? "",
  };
}
