/**
 * A broker's ZooKeeper client: pipelined requests with retries on connection loss [ZK-2], watch
 * handlers [ZK-5], and session renewal [ZK-6].
 *
 * It does not interpret znodes. SESSIONEXPIRED is returned like any other code [ZK-3].
 */

import { Completion, type Flow, type ProcessContext, SECOND } from "../../../sim/index.ts";
import { ZooKeeperSession } from "../../zookeeper/client.ts";
import type {
  MultiOp,
  MultiResult,
  SessionState,
  Stat,
  WatchEvent,
  ZooKeeperClient,
} from "../../zookeeper/client-api.ts";
import { ZkCode } from "../../zookeeper/txn.ts";
import type { ChildWatchReceived, ZooKeeperAwaited } from "../duty-steps.ts";

export type ZkRequest =
  | MultiOp
  | { readonly op: "getData" | "exists" | "getChildren"; readonly path: string }
  | { readonly op: "multi"; readonly ops: readonly MultiOp[] };

/** The step of a broker that sent a request to ZooKeeper. */
export interface ZkRequestSent {
  readonly kind: "ZkRequestSent";
  readonly request: ZkRequest;
}

/** One response type for all requests. Fields that an operation does not return are null or empty. */
export interface ZkResponse {
  readonly code: ZkCode;
  readonly data: string | null;
  readonly stat: Stat | null;
  readonly children: readonly string[];
  readonly path: string | null;
  readonly results: readonly MultiResult[];
}

const BLANK: Omit<ZkResponse, "code"> = {
  data: null,
  stat: null,
  children: [],
  path: null,
  results: [],
};

/** Spelled out for speed, because every controller request passes through here. */
function filled(response: Pick<ZkResponse, "code"> & Partial<ZkResponse>): ZkResponse {
  return {
    code: response.code,
    data: response.data ?? null,
    stat: response.stat ?? null,
    children: response.children ?? BLANK.children,
    path: response.path ?? null,
    results: response.results ?? BLANK.results,
  };
}

/** Notified when a znode is created, deleted or changed. The handler reads the current state itself. */
export interface NodeHandler {
  onCreated?(): void;
  onDeleted?(): void;
  onDataChanged?(): void;
}

/** A broker's hooks for session renewal [ZK-6]. */
export interface SessionListener {
  /** Called when the session expires. The new session opens once this flow ends. */
  beforeNewSession(): Flow<void>;
  /** Requests may be issued; they wait for the connection. */
  afterNewSession(): void;
}

export interface ZooKeeperAccessOptions {
  readonly context: ProcessContext;
  readonly servers: readonly number[];
  readonly sessionTimeoutMs: number;
  readonly maxInFlight: number;
  readonly listener: SessionListener;
}

export class ZooKeeperAccess {
  readonly #context: ProcessContext;
  readonly #options: ZooKeeperAccessOptions;
  #session: ZooKeeperClient;
  /** True if unfinished requests are retried in the next session. */
  carriesOver = false;
  #inFlight = 0;
  readonly #waiting: Completion<void>[] = [];
  readonly #nodeHandlers = new Map<string, NodeHandler>();
  readonly #childHandlers = new Map<string, () => void>();
  #closed = false;
  /** One function for all watches, so that a client can tell a watch that is already set. */
  readonly #watcher = (event: WatchEvent) => this.#notify(event);

  constructor(options: ZooKeeperAccessOptions) {
    this.#context = options.context;
    this.#options = options;
    this.#session = this.#open();
  }

  get sessionId(): number {
    return this.#session.sessionId;
  }

  get connected(): boolean {
    return this.#session.state === "connected";
  }

  #open(): ZooKeeperClient {
    const session: ZooKeeperClient = new ZooKeeperSession(this.#context, {
      servers: this.#options.servers,
      sessionTimeoutMs: this.#options.sessionTimeoutMs,
      onStateChange: (state: SessionState) => {
        if (state === "expired" && session === this.#session && !this.#closed) {
          this.#context.spawn("new ZooKeeper session", this.#renew());
        }
      },
    });
    return session;
  }

  /** True from the expiry of a session until the next one is opened. */
  get isExpired(): boolean {
    return this.#session.state === "expired";
  }

  *#renew(): Flow<void> {
    yield* this.#options.listener.beforeNewSession();
    if (this.#closed) return;
    this.#session = this.#open();
    this.#options.listener.afterNewSession();
  }

  /** Waits until the current session is connected. Returns false if it ends first. */
  *whenConnected(): Flow<boolean> {
    return (yield* this.#session.whenConnected()) === "connected";
  }

  /** Closes the session gracefully, which deletes its ephemeral znodes. No new session is opened. */
  *close(): Flow<void> {
    this.#closed = true;
    yield* this.#session.close();
  }

  // --- requests ---------------------------------------------------------------------------------

  /** Sends a request and retries it after each CONNECTIONLOSS [ZK-2]. */
  *request(request: ZkRequest): Flow<ZkResponse> {
    for (;;) {
      const response = yield* this.#once(request);
      if (response.code !== ZkCode.CONNECTIONLOSS) return response;
      if (yield* this.awaitConnection()) continue;
      if (!this.carriesOver || this.#closed) return { ...BLANK, code: ZkCode.SESSIONEXPIRED };
      yield* this.#context.sleep(SECOND);
    }
  }

  /** Sends several requests at once. The responses are in request order. */
  *batch(requests: readonly ZkRequest[]): Flow<ZkResponse[]> {
    if (requests.length === 0) return [];
    if (requests.length === 1) return [yield* this.request(requests[0] as ZkRequest)];
    const responses = new Array<ZkResponse>(requests.length);
    let remaining = requests.map((_, index) => index);
    for (;;) {
      const runs = remaining.map((index) =>
        this.#context.spawn("ZooKeeper request", this.#once(requests[index] as ZkRequest)),
      );
      const lost: number[] = [];
      for (const [position, run] of runs.entries()) {
        const response = yield* run.done.wait();
        const index = remaining[position] as number;
        responses[index] = response;
        if (response.code === ZkCode.CONNECTIONLOSS) lost.push(index);
      }
      if (lost.length === 0) return responses;
      if (this.carriesOver) {
        for (const index of lost)
          responses[index] = yield* this.request(requests[index] as ZkRequest);
        return responses;
      }
      if (!(yield* this.awaitConnection())) {
        for (const index of lost) responses[index] = { ...BLANK, code: ZkCode.SESSIONEXPIRED };
        return responses;
      }
      remaining = lost;
    }
  }

  /** As `whenConnected`, for a wait that holds up the broker. */
  *awaitConnection(): Flow<boolean> {
    this.#reportWait(false);
    const state = yield* this.#session.whenConnected();
    this.#reportWait(true);
    return state === "connected";
  }

  #reportWait(isDone: boolean): void {
    this.#context.observeStep<ZooKeeperAwaited>({ kind: "ZooKeeperAwaited", isDone });
  }

  /** Waits for an in-flight slot, first come first served. */
  *#once(request: ZkRequest): Flow<ZkResponse> {
    if (this.#inFlight >= this.#options.maxInFlight) {
      const turn = new Completion<void>();
      this.#waiting.push(turn);
      yield* turn.wait();
    } else this.#inFlight++;
    this.#reportWait(false);
    const response = yield* this.#execute(request);
    this.#reportWait(true);
    const next = this.#waiting.shift();
    if (next !== undefined) next.resolve();
    else this.#inFlight--;
    return response;
  }

  *#execute(request: ZkRequest): Flow<ZkResponse> {
    this.#context.observeStep<ZkRequestSent>({ kind: "ZkRequestSent", request });
    const session = this.#session;
    switch (request.op) {
      case "getData": {
        const watcher = this.#nodeHandlers.has(request.path) ? this.#watcher : undefined;
        return filled(yield* session.getData(request.path, watcher));
      }
      case "exists": {
        const watcher = this.#nodeHandlers.has(request.path) ? this.#watcher : undefined;
        return filled(yield* session.exists(request.path, watcher));
      }
      case "getChildren": {
        const watcher = this.#childHandlers.has(request.path) ? this.#watcher : undefined;
        return filled(yield* session.getChildren(request.path, watcher));
      }
      case "create":
        return filled(yield* session.create(request.path, request.data, request.mode));
      case "setData":
        return filled(yield* session.setData(request.path, request.data, request.version));
      case "delete":
        return filled(yield* session.delete(request.path, request.version));
      case "multi":
        return filled(yield* session.multi(request.ops));
      case "check":
        throw new Error("a check is valid only inside a multi");
    }
  }

  // --- watches ----------------------------------------------------------------------------------

  /** Makes later reads of `path` set a data watch. Registering does not read [ZK-5]. */
  registerNodeHandler(path: string, handler: NodeHandler): void {
    this.#nodeHandlers.set(path, handler);
  }

  registerChildHandler(path: string, onChange: () => void): void {
    this.#childHandlers.set(path, onChange);
  }

  unregisterNodeHandler(path: string): void {
    this.#nodeHandlers.delete(path);
  }

  unregisterChildHandler(path: string): void {
    this.#childHandlers.delete(path);
  }

  #notify(event: WatchEvent): void {
    if (event.type === "NodeChildrenChanged") {
      this.#context.observeStep<ChildWatchReceived>({
        kind: "ChildWatchReceived",
        path: event.path,
      });
      this.#childHandlers.get(event.path)?.();
      return;
    }
    const handler = this.#nodeHandlers.get(event.path);
    if (handler === undefined) return;
    if (event.type === "NodeCreated") handler.onCreated?.();
    else if (event.type === "NodeDeleted") handler.onDeleted?.();
    else handler.onDataChanged?.();
  }
}

/** The code of a multi's first failed operation, or else its overall code [ZOP-4]. */
export function multiCode(response: ZkResponse): ZkCode {
  for (const { code } of response.results) {
    if (code !== ZkCode.OK && code !== ZkCode.RUNTIMEINCONSISTENCY) return code;
  }
  return response.code;
}
