/**
 * One machine that stands in for external HTTP services. It serves the scenario's mock responses,
 * including errors and lost responses, and records the requests.
 */

import type { Cluster } from "../../../../src/cluster/cluster.ts";
import type { SocketHandler, VirtualSocket } from "../../../../src/cluster/sockets.ts";
import { listenTcp } from "../../../../src/cluster/tcp.ts";
import { decodeUtf8, encodeUtf8 } from "../../../../src/model/clients/serializers.ts";
import { bytesToText, textToBytes } from "../../../../src/protocol/bytes.ts";
import { outsideAddress } from "../../../../src/scenario/applications/http-schema.ts";
import type { Scenario } from "../../../../src/scenario/scenario.ts";
import {
  type Micros,
  type Process,
  type ProcessContext,
  parseDuration,
  type SimNode,
} from "../../../../src/sim/index.ts";
import type { OutsideAsked } from "../../../../src/trial/applications/observations.ts";
import type { OutsideCall } from "../../../../src/trial/applications/records.ts";
import { getOrCreate } from "../../../../src/util/maps.ts";
import { jsonOf } from "../../../../src/util/or-else.ts";
import { filled, textOfTemplate } from "../../../../src/workloads/template.ts";
import { endpointOf, idempotencyKeyOf } from "../effects/items.ts";
import type { RecordSchemas } from "../schemas/record-schemas.ts";
import type { Secrets } from "../secrets.ts";
import { type Addresses, isLoopback } from "./addresses.ts";
import { typeOfBody } from "./http-load.ts";
import { type HttpHead, HttpReader, HttpSyntaxError } from "./http-reader.ts";
import { isRejected } from "./rejections.ts";
import type { RegistryRequest, SchemaRegistry } from "./schema-registry.ts";

type Answers = NonNullable<Scenario["http"]>["answers"];
type Answer = Answers[string];

type Served = Pick<NonNullable<Scenario["http"]>, "answers" | "schemaRegistry">;

interface Parts {
  readonly cluster: Cluster;
  readonly addresses: Addresses;
  readonly schemas: RecordSchemas;
  readonly secrets: Secrets;
  /** Ends the trial as inconclusive. */
  readonly stuck: (why: string) => void;
}

interface Known {
  readonly method: string;
  readonly host: string;
  readonly port: number;
  readonly pattern: RegExp;
  readonly answer: Answer;
}

export class HttpOutside {
  readonly node: SimNode;
  readonly calls: OutsideCall[] = [];
  readonly #known: readonly Known[];
  /** The first response, by endpoint and idempotency key. */
  readonly #responses = new Map<string, string>();
  readonly #cluster: Cluster;
  readonly #secrets: Secrets;

  readonly #registry: SchemaRegistry;
  readonly #registryPort: number | undefined;
  readonly #stuck: (why: string) => void;

  constructor(
    { answers: responses, schemaRegistry }: Served,
    { cluster, addresses, secrets, schemas, stuck }: Parts,
  ) {
    this.#cluster = cluster;
    this.#secrets = secrets;
    this.#registry = schemas.registry;
    this.#registryPort = schemaRegistry;
    this.#stuck = stuck;
    this.#known = Object.entries(responses).map(([text, response]) => {
      const { method, host, port, path } = outsideAddress(text);
      const pattern = path.replace(/[.+^${}()|[\]\\?]/g, "\\$&").replaceAll("*", ".*");
      return { method, host, port, answer: response, pattern: new RegExp(`^${pattern}$`) };
    });
    const factory = (context: ProcessContext): Process => {
      for (const port of new Set(
        [...this.#known.map((one) => one.port), schemaRegistry ?? []].flat(),
      )) {
        listenTcp(context, port, (socket, from) => this.#accept(context, port, socket, from));
      }
      return {};
    };
    this.node = cluster.world.addNode({ name: "internet1", group: "service", factory });
    addresses.add(this.node, [
      "internet",
      ...this.#known.map(({ host }) => host).filter((host) => !isLoopback(host)),
    ]);
    for (const { host, port } of this.#known)
      if (isLoopback(host)) addresses.listens(this.node, port);
    if (schemaRegistry !== undefined) addresses.listens(this.node, schemaRegistry);
  }

  #accept(
    context: ProcessContext,
    port: number,
    socket: VirtualSocket,
    from: number,
  ): SocketHandler {
    let head: HttpHead | null = null;
    let body = "";
    const client = this.#cluster.world.node(from).name;
    const reader = new HttpReader(
      {
        head: (one) => {
          head = one;
          body = "";
          return "body";
        },
        body: (bytes) => {
          body += bytes;
        },
        end: () => {
          if (head !== null)
            this.#respond(context, { head, body: decodeUtf8(body), port, client }, socket);
        },
      },
      "requests",
    );
    return {
      opened: () => undefined,
      received: (bytes) => {
        try {
          reader.push(bytesToText(bytes));
        } catch (error) {
          if (!(error instanceof HttpSyntaxError)) throw error;
          socket.end();
        }
      },
      finished: () => socket.finish(),
      ended: () => undefined,
    };
  }

  #respond(
    context: ProcessContext,
    requested: {
      readonly head: HttpHead;
      readonly body: string;
      readonly port: number;
      readonly client: string;
    },
    socket: VirtualSocket,
  ): void {
    const { head, body, port, client } = requested;
    const headers = Object.fromEntries(
      head.headers.map(([name, value]) => [name.toLowerCase(), value]),
    );
    if (port === this.#registryPort) {
      this.#serveRegistry(head, { method: head.method, headers, body }, socket);
      return;
    }
    const host = (headers["host"] ?? "").replace(/:\d+$/, "");
    const path = head.url.replace(/^https?:\/\/[^/]+/, "").replace(/\?.*$/, "") || "/";
    const found = this.#known.find(
      (one) =>
        one.host === host &&
        one.port === port &&
        (one.method === "ANY" || one.method === head.method) &&
        one.pattern.test(path),
    );
    const { random } = context;
    const response = found?.answer;
    const url = `${port === 443 ? "https" : "http"}://${host}${[80, 443].includes(port) ? "" : `:${port}`}${head.url}`;
    const endpoint = endpointOf(
      `${head.method} ${this.#secrets.traffic.mask(url)}`.replace(/\?.*/, ""),
    );
    const fails =
      response !== undefined &&
      (random.chance(response.errors, 100) || isRejected(context, endpoint));
    const lost = response !== undefined && random.chance(response.lost, 100);
    const status = response === undefined ? 404 : fails ? 503 : response.status;
    const number = this.calls.length + 1;
    const request = jsonOf(body);
    const fresh = fails ? "" : filled(textOfTemplate(response?.body), { random, number, request });
    const key = fails ? undefined : idempotencyKeyOf({ headers, body });
    const text =
      key === undefined ? fresh : getOrCreate(this.#responses, `${endpoint} ${key}`, () => fresh);
    const call = { at: context.now(), from: client, method: head.method, url, headers, body };
    const recorded = this.#masked({ ...call, status, answer: text, lost });
    this.calls.push(recorded);
    const what = `${head.method} ${recorded.url}`;
    const fact: OutsideAsked = { kind: "OutsideAsked", client, what, body: recorded.body, lost };
    if (status < 400) context.observe(fact);
    const message = messageOf(status, text, response?.headers ?? {}, head.method === "HEAD");
    context.after(parseDuration(response?.after ?? "1ms") as Micros, () => {
      if (lost) socket.end();
      else socket.write(textToBytes(message));
    });
  }

  #masked(call: OutsideCall): OutsideCall {
    const mask = (text: string): string => this.#secrets.traffic.mask(text);
    const headers = Object.entries(call.headers).map(([name, value]) => [name, mask(value)]);
    const texts = { url: mask(call.url), body: mask(call.body), answer: mask(call.answer) };
    return { ...call, ...texts, headers: Object.fromEntries(headers) };
  }

  #serveRegistry({ method, url }: HttpHead, request: RegistryRequest, socket: VirtualSocket): void {
    const response = this.#registry.respond(url, request);
    if (response === null) {
      this.#stuck(
        `an application sent ${method} ${url}, which the trial's schema registry does not have`,
      );
      return;
    }
    const { status, body } = response;
    socket.write(textToBytes(messageOf(status, textOfTemplate(body), {}, false)));
  }
}

function messageOf(
  status: number,
  text: string,
  headers: { readonly [name: string]: string },
  isHead: boolean,
): string {
  const bytes = encodeUtf8(text);
  const lines = [
    `HTTP/1.1 ${status} ${status < 400 ? "OK" : "Error"}`,
    `Content-Length: ${bytes.length}`,
  ];
  if (text !== "") lines.push(`Content-Type: ${typeOfBody(text)}`);
  for (const [name, value] of Object.entries(headers)) lines.push(`${name}: ${value}`);
  return `${lines.join("\r\n")}\r\n\r\n${isHead ? "" : bytes}`;
}
