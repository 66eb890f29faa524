/**
 * The control port of a served cluster. It injects faults over HTTP, from a shell or a test in any
 * language.
 *
 *     POST /faults {"kill": "leader(orders-0)", "for": "10s"}
 *     POST /refusals {"api": "produce", "error": "NOT_ENOUGH_REPLICAS", "times": 3}
 *     GET /
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { formatFault } from "../../../src/faults/written.ts";
import { isForeign, REFUSED } from "../client/origin-guard.ts";
import { checkedFault, FaultTextError } from "./fault-text.ts";
import { readRefusal } from "./refusal-text.ts";
import type { ServedCluster } from "./served-cluster.ts";

const LARGEST_BODY = 65_536;

export function serveControl(cluster: ServedCluster, host: string, port: number): Promise<Server> {
  const server = createServer((request, response) => {
    respondTo(cluster, request, [host, cluster.advertisedHost]).then(
      ({ status, body }) => reply(response, status, body),
      (error: Error) => reply(response, 400, { error: error.message }),
    );
  });
  return new Promise((listening, failed) => {
    server.once("error", failed);
    server.listen(port, host, () => listening(server));
  });
}

function reply(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { "content-type": "application/json" });
  response.end(`${JSON.stringify(body)}\n`);
}

interface ControlResponse {
  readonly status: number;
  readonly body: object;
}

async function respondTo(
  cluster: ServedCluster,
  request: IncomingMessage,
  names: readonly string[],
): Promise<ControlResponse> {
  const { method, url, headers } = request;
  if (isForeign(headers, names)) return { status: 403, body: { error: REFUSED } };
  if (method === "GET" && url === "/") return { status: 200, body: state(cluster) };
  if (method !== "POST" || (url !== "/faults" && url !== "/refusals")) {
    return { status: 404, body: { error: "expected GET /, POST /faults or POST /refusals" } };
  }
  const written = await jsonOf(request);
  if (url === "/refusals") {
    const { api, error, times } = Object(written);
    cluster.refuse(readRefusal(`${api}`, `${error}`, times));
    return { status: 200, body: { refused: api } };
  }
  const fault = checkedFault(written);
  cluster.inject(fault);
  return { status: 200, body: { fault: formatFault(fault) } };
}

function state(cluster: ServedCluster): object {
  const { world, roles } = cluster.trial;
  return {
    bootstrapServers: cluster.bootstrapServers,
    virtualMs: Math.floor(world.now / 1000),
    connections: cluster.connections,
    controller: roles.controller()?.name ?? null,
    partitions: roles.partitions().map(({ topic, partition }) => ({
      name: `${topic}-${partition}`,
      leader: roles.leader(topic, partition)?.name ?? null,
      isr: roles.isr(topic, partition).map((node) => node.name),
    })),
  };
}

async function jsonOf(request: IncomingMessage): Promise<unknown> {
  try {
    return JSON.parse(await textOf(request));
  } catch (error) {
    if (error instanceof SyntaxError) throw new FaultTextError("expected a fault as JSON");
    throw error;
  }
}

async function textOf(request: IncomingMessage): Promise<string> {
  let text = "";
  for await (const part of request) {
    text += String(part);
    if (text.length > LARGEST_BODY) throw new FaultTextError("the request body exceeds 64 KiB");
  }
  return text;
}
