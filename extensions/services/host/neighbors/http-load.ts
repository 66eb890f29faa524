/**
 * The HTTP clients for a scenario's `requests`. Each waits for its response and retries if
 * configured to. Responses and timeouts are recorded for the history and the checks.
 */

import type { Cluster } from "../../../../src/cluster/cluster.ts";
import type { VirtualSocket } from "../../../../src/cluster/sockets.ts";
import { openTcp } from "../../../../src/cluster/tcp.ts";
import { decodeUtf8, encodeUtf8 } from "../../../../src/model/clients/serializers.ts";
import { bytesToText, textToBytes } from "../../../../src/protocol/bytes.ts";
import { METHODS } from "../../../../src/scenario/applications/http-schema.ts";
import { replaceReferences } from "../../../../src/scenario/applications/secret-references.ts";
import type { Scenario } from "../../../../src/scenario/scenario.ts";
import {
  type Micros,
  type Process,
  type ProcessContext,
  parseDuration,
  SECOND,
  type SimNode,
} from "../../../../src/sim/index.ts";
import type { HttpExchange } from "../../../../src/trial/applications/records.ts";
import type { InputScript } from "../../../../src/workloads/input-script.ts";
import { filled, textOfTemplate } from "../../../../src/workloads/template.ts";
import type { Secrets } from "../secrets.ts";
import type { Addresses } from "./addresses.ts";
import { headerAsSent } from "./credential-headers.ts";
import { EarlierResponses, succeeded } from "./earlier-responses.ts";
import { HttpReader, HttpSyntaxError } from "./http-reader.ts";

/** The exchanges of one of the scenario's requests. */
export interface RequestsSent {
  /** The method and path as written, with a number if an earlier request has the same ones. */
  readonly place: string;
  readonly exchanges: readonly HttpExchange[];
}

type Request = NonNullable<Scenario["http"]>["requests"][number];

interface Parts {
  readonly script: InputScript | undefined;
  readonly cluster: Cluster;
  readonly addresses: Addresses;
  readonly secrets: Secrets;
  /** The default target of a request. */
  readonly first: string;
}

/** The delay between attempts. */
const PAUSE = SECOND;
/** The maximum number of response characters quoted in a verdict. */
const MAX_QUOTED_RESPONSE = 200;

const methodOf = (request: Request) => METHODS.find((one) => request[one] !== undefined) ?? "get";

function routeOf(request: Request): string {
  const method = methodOf(request);
  // The path of a secret's file depends on the working directory, but rules must name the same place.
  const path = replaceReferences(request[method], ({ name }) => `[secret ${name}]`);
  return `${method.toUpperCase()} ${path}`;
}

export class HttpLoad {
  readonly nodes: readonly SimNode[];
  readonly exchanges: HttpExchange[] = [];
  /** The exchanges for which a connection was opened. No application can have seen the others. */
  readonly delivered = new Set<HttpExchange>();
  readonly #parts: Parts;
  readonly #sent: ReadonlyMap<Request, HttpExchange[]>;
  readonly #earlier: ReadonlyMap<Request, EarlierResponses>;
  #stopped = false;

  constructor(requests: readonly Request[], parts: Parts) {
    this.#parts = parts;
    this.#sent = new Map(requests.map((request) => [request, []]));
    const sources = new Map(
      [...this.#sent].map(([{ name = "", once = false }, exchanges]) => [
        name,
        { exchanges, once },
      ]),
    );
    this.#earlier = new Map(requests.map((request) => [request, new EarlierResponses(sources)]));
    this.nodes = requests.map((request, i) =>
      parts.cluster.world.addNode({
        name: `http${i + 1}`,
        group: "load",
        factory: (context) => this.#request(request, context),
      }),
    );
  }

  start(): void {
    for (const node of this.nodes) this.#parts.cluster.world.start(node);
  }

  /** Stops sending new requests. Those in flight still complete. */
  stop(): void {
    this.#stopped = true;
  }

  get isBusy(): boolean {
    return this.exchanges.some(({ ended }) => ended === null);
  }

  get sent(): RequestsSent[] {
    const routes = [...this.#sent.keys()].map(routeOf);
    return [...this.#sent.values()].map((exchanges, i) => {
      const earlier = routes.slice(0, i).filter((route) => route === routes[i]).length;
      return { place: `${routes[i]}${earlier === 0 ? "" : ` #${earlier + 1}`}`, exchanges };
    });
  }

  /** True if a request that is sent repeatedly has succeeded, or one that is not if there are no others. */
  get isUseful(): boolean {
    const repeated = [...this.#sent].filter(([{ once }]) => once !== true);
    return (repeated.length > 0 ? repeated : [...this.#sent]).some(([, sent]) =>
      sent.some(succeeded),
    );
  }

  /** Describes the last failure of each configured request that never succeeded. */
  get failures(): { readonly name: string; readonly route: string; readonly reason: string }[] {
    return [...this.#sent].flatMap(([request, sent], i) => {
      if (sent.some(succeeded)) return [];
      const route = routeOf(request);
      const failure = (what: string) => ({
        name: `http.requests[${i}]`,
        route,
        reason: `${route} ${what}`.trimEnd(),
      });
      const last = sent.findLast(({ status }) => status !== null) ?? sent.at(-1);
      const absent = `${request.to ?? this.#parts.first} was not listening when it was due`;
      if (last === undefined)
        return failure(`was never sent: ${this.#earlier.get(request)?.lack ?? absent}`);
      const response = last.answer.replace(/\s+/g, " ").slice(0, MAX_QUOTED_RESPONSE);
      const got =
        last.status === null ? last.error : `${last.to} responded ${last.status} ${response}`;
      return failure(`never succeeded: ${got}`);
    });
  }

  #request(request: Request, context: ProcessContext): Process {
    const method = methodOf(request);
    const path = request[method] as string;
    const body = textOfTemplate(request.body);
    const every = Math.max(1, Math.floor(SECOND / request.rate));
    let number = 0;
    const tick = () => {
      if (this.#stopped) return;
      timer.set(every);
      const node = this.#nodeOf(request, context);
      // The application is not listening yet.
      if (node === null) return;
      const sent = this.#sent.get(request) ?? [];
      if (request.once && sent.some((one) => one.ended === null || succeeded(one))) return;
      if (this.#parts.script?.isDue(context.name, context.now()) === false) return;
      // Expand all parts as one template, so that an ID has the same value in each.
      const template = this.#earlier
        .get(request)
        ?.fill([path, JSON.stringify(request.headers), body].join("\n"));
      if (template == null) return;
      number++;
      const filling = { random: context.random, number };
      const input = this.#parts.script?.next(context.name, template, context.now());
      const whole = input?.text ?? filled(template, filling);
      const [own = "", headers = "{}", ...lines] = whole.split("\n");
      const exchange: HttpExchange = {
        at: context.now(),
        method: method.toUpperCase(),
        path: own,
        headers: JSON.parse(headers),
        body: lines.join("\n"),
        to: node.name,
        status: null,
        answer: "",
        error: null,
        ended: null,
        attempts: 0,
      };
      this.exchanges.push(exchange);
      sent.push(exchange);
      this.#attempt(request, exchange, context, node);
    };
    const timer = context.timer(tick);
    timer.set(every);
    return {};
  }

  /** The request as it is sent. The recorded one keeps its references. */
  #revealed(exchange: HttpExchange): HttpExchange {
    const { secrets } = this.#parts;
    const { body } = exchange;
    const isJson = /^\s*(\[|\{\s*")/.test(body);
    return { ...secrets.reveal(exchange), ...(isJson && { body: secrets.revealInJson(body) }) };
  }

  #nodeOf({ to = this.#parts.first, port }: Request, context: ProcessContext): SimNode | null {
    const { cluster, addresses } = this.#parts;
    const node = addresses.find(to, port ?? 0, cluster.world.node(context.node));
    return node !== null && addresses.portsOf(node).length > 0 ? node : null;
  }

  #attempt(request: Request, exchange: HttpExchange, context: ProcessContext, node: SimNode): void {
    exchange.attempts++;
    exchange.to = node.name;
    const port = request.port ?? (this.#parts.addresses.portsOf(node)[0] as number);
    const end = (status: number | null, response: string, error: string | null) => {
      if (isOver) return;
      isOver = true;
      timeout.cancel();
      socket.end();
      const wantsMore = status === null || status >= 500;
      exchange.status = status;
      exchange.answer = this.#parts.secrets.traffic.mask(response);
      exchange.error = error;
      if (wantsMore && exchange.attempts <= request.retries) {
        context.after(PAUSE, () =>
          this.#attempt(request, exchange, context, this.#nodeOf(request, context) ?? node),
        );
      } else exchange.ended = context.now();
    };
    let isOver = false;
    const timeout = context.after(parseDuration(request.timeout) as Micros, () =>
      end(null, "", `no response within ${request.timeout}`),
    );
    const socket: VirtualSocket = openTcp(
      context,
      { node: node.id, port },
      receiveResponse(
        messageOf(this.#revealed(exchange), `${node.name}:${port}`),
        () => {
          this.delivered.add(exchange);
          return socket;
        },
        end,
      ),
    );
  }
}

type End = (status: number | null, response: string, error: string | null) => void;

/** Returns a socket handler that sends the request once connected and parses the response. */
function receiveResponse(message: string, socket: () => VirtualSocket, end: End) {
  let status = 0;
  let text = "";
  const reader = new HttpReader(
    {
      head: (head) => {
        status = head.status;
        return "body";
      },
      body: (bytes) => {
        text += bytes;
      },
      end: () => end(status, decodeUtf8(text), null),
    },
    "answers",
  );
  const over = (reason: string) => {
    // A response without a length ends when the connection closes, and takes precedence over the
    // error.
    reader.finish();
    end(null, "", reason);
  };
  return {
    opened: () => socket().write(textToBytes(message)),
    received: (bytes: Uint8Array) => {
      try {
        reader.push(bytesToText(bytes));
      } catch (error) {
        if (!(error instanceof HttpSyntaxError)) throw error;
        end(null, "", error.message);
      }
    },
    finished: () => over("the connection was closed without a response"),
    ended: (reason: string) => over(`connection ${reason}`),
  };
}

function messageOf({ method, path, headers, body }: HttpExchange, host: string): string {
  const bytes = encodeUtf8(body);
  const lines = [`${method} ${path} HTTP/1.1`, `Host: ${host}`, "Connection: close"];
  const names = Object.keys(headers).map((name) => name.toLowerCase());
  if (body !== "") {
    if (!names.includes("content-type")) lines.push(`Content-Type: ${typeOfBody(body)}`);
    lines.push(`Content-Length: ${bytes.length}`);
  }
  for (const [name, value] of Object.entries(headers))
    lines.push(`${name}: ${headerAsSent(name, value)}`);
  return `${lines.join("\r\n")}\r\n\r\n${bytes}`;
}

export function typeOfBody(body: string): string {
  return /^\s*[{[]/.test(body) ? "application/json" : "text/plain; charset=utf-8";
}
