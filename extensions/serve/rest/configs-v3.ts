/** REST v3: topic and broker configs, which share the same endpoints. */
import { type Context, Hono } from "hono";
import * as z from "zod";
import type { KafkaClient } from "../client/client.ts";
import { alterConfigs, BROKER, describeConfigs, describeTopic, TOPIC } from "../client/topics.ts";
import { brokerOf, clusterOf, list, resource } from "./clusters-v3.ts";
import { Problem, read } from "./problem.ts";

const VALUE = z.object({ value: z.string().nullable() });
const ALTER = z.object({
  data: z
    .array(
      z.object({
        name: z.string().min(1),
        value: z.string().nullable().optional(),
        operation: z.enum(["SET", "DELETE"]).default("SET"),
      }),
    )
    .min(1),
  validate_only: z.boolean().default(false),
});

/** The resource types that have configs. `find` throws if the resource in the path does not exist. */
const OWNERS = [
  {
    word: "topic",
    type: TOPIC,
    kind: "KafkaTopicConfig",
    field: "topic_name",
    find: async (client: KafkaClient, context: Context) =>
      (await describeTopic(client, context.req.param("topic") ?? "")).name,
  },
  {
    word: "broker",
    type: BROKER,
    kind: "KafkaBrokerConfig",
    field: "broker_id",
    find: async (client: KafkaClient, context: Context) => (await brokerOf(client, context)).nodeId,
  },
] as const;

export function configsV3(client: KafkaClient): Hono {
  const app = new Hono();
  for (const owner of OWNERS) {
    app.route(`/clusters/:cluster/${owner.word}s/:${owner.word}`, routes(client, owner));
  }
  return app;
}

function routes(client: KafkaClient, { word, type, kind, field, find }: (typeof OWNERS)[number]) {
  const configsOf = async (context: Context) => {
    const cluster = await clusterOf(client, context);
    const id = await find(client, context);
    const owner = `${id}`;
    const path = `clusters/${cluster}/${word}s/${encodeURIComponent(id)}/configs`;
    const entries = (await describeConfigs(client, type, [owner])).get(owner) ?? [];
    const data = entries.map((entry) =>
      resource(context, kind, `${path}/${entry.name}`, {
        cluster_id: cluster,
        [field]: id,
        name: entry.name,
        value: entry.value,
        is_default: entry.isDefault,
        is_read_only: entry.isReadOnly,
        is_sensitive: entry.isSensitive,
      }),
    );
    return { owner, path, data };
  };
  const configOf = async (context: Context) => {
    const { owner, data } = await configsOf(context);
    const name = context.req.param("name");
    const found = data.find((one) => one.name === name);
    if (found === undefined) throw new Problem(404, 404, `${word} ${owner} has no setting ${name}`);
    return { owner, found };
  };
  const change = async (context: Context, value: string | null) => {
    const { owner, found } = await configOf(context);
    await alterConfigs(client, type, owner, new Map([[found.name, value]]));
    return context.body(null, 204);
  };

  const app = new Hono();
  app.get("/configs", async (context) => {
    const { path, data } = await configsOf(context);
    return context.json(list(context, `${kind}List`, path, data));
  });
  app.get("/configs/:name", async (context) => context.json((await configOf(context)).found));
  app.put("/configs/:name", async (context) => change(context, (await read(context, VALUE)).value));
  app.delete("/configs/:name", (context) => change(context, null));
  app.post("/:action{configs:alter}", async (context) => {
    const { owner } = await configsOf(context);
    const { data, validate_only: validateOnly } = await read(context, ALTER);
    const changes = new Map(
      data.map((one) => [one.name, one.operation === "DELETE" ? null : (one.value ?? null)]),
    );
    await alterConfigs(client, type, owner, changes, { validateOnly });
    return context.body(null, 204);
  });
  return app;
}
