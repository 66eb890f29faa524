/**
 * An HTTP API compatible with Confluent's REST Proxy. It uses the Kafka protocol, so the brokers
 * may be simulated or real.
 */
import type { AddressInfo } from "node:net";
import { serve } from "@hono/node-server";
import { Hono } from "hono";
import { bodyLimit } from "hono/body-limit";
import { KafkaClient } from "../client/client.ts";
import { isForeign, REFUSED } from "../client/origin-guard.ts";
import { Producer } from "../client/producer.ts";
import { clustersV3 } from "./clusters-v3.ts";
import { configsV3 } from "./configs-v3.ts";
import { ConsumersV2 } from "./consumers-v2.ts";
import { groupsV3 } from "./groups-v3.ts";
import { Problem, problemOf } from "./problem.ts";
import { recordsV3 } from "./records-v3.ts";
import { topicsV2 } from "./topics-v2.ts";

export interface RestOptions {
  readonly bootstrapServers: string;
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
}

export interface RestServer {
  readonly port: number;
  close(): Promise<void>;
}

const LARGEST_BODY = 16 * 1024 * 1024;
/** Delivery timeout for a record. */
const DELIVERY_MS = 30_000;

/** Starts the proxy. Throws if the address is in use. */
export async function startRest({
  bootstrapServers,
  host,
  port,
}: RestOptions): Promise<RestServer> {
  const client = new KafkaClient({ bootstrapServers, clientId: "rest" });
  const producer = new Producer(client, { deliveryTimeoutMs: DELIVERY_MS });
  const consumers = new ConsumersV2(bootstrapServers);
  const app = new Hono();
  app.use(async (context, next) => {
    if (isForeign(context.req.header(), [host])) throw new Problem(403, 403, REFUSED);
    await next();
  });
  app.use(bodyLimit({ maxSize: LARGEST_BODY }));
  app.route("/", topicsV2(client, producer));
  app.route("/", consumers.app);
  app.route("/v3", clustersV3(client));
  app.route("/v3", configsV3(client));
  app.route("/v3", recordsV3(client, producer));
  app.route("/v3", groupsV3(client));
  app.notFound((context) => context.json({ error_code: 404, message: "HTTP 404 Not Found" }, 404));
  app.onError((error, context) => {
    const { status, code, message } = problemOf(error);
    return context.json({ error_code: code, message }, status);
  });
  return new Promise((started, failed) => {
    const server = serve({ fetch: app.fetch, hostname: host, port }, (info: AddressInfo) => {
      server.off("error", failed);
      started({
        port: info.port,
        async close() {
          await new Promise((closed) => {
            server.close(closed);
            if ("closeAllConnections" in server) server.closeAllConnections();
          });
          await consumers.close();
          await client.close();
        },
      });
    });
    server.once("error", failed);
  });
}
