/** One process of the ZooKeeper workload. It records what it sees, and replaces each session that ends. */
import type { SessionState } from "../../model/zookeeper/client-api.ts";
import {
  type SessionHistory,
  UNKNOWN_RESULTS,
  type ZnodeCall,
  type ZnodeRequest,
} from "../../observe/history/znodes.ts";
import {
  type Flow,
  MILLISECOND,
  type Micros,
  type ProcessContext,
  SECOND,
} from "../../sim/index.ts";
import type { ZnodeLibrary } from "./library.ts";
import { RequestChooser } from "./requests.ts";

/** What the clients of a trial share. */
export interface ZnodeLoad {
  /** Requests per second, for each client. */
  readonly rate: number;
  readonly sessionTimeoutMs: number;
  readonly sessions: SessionHistory[];
  /** The time of the simulation, which no fault distorts. */
  now(): Micros;
  isStopped: boolean;
  /** The clients that still have to read everything and close their session. */
  readonly owingReads: Set<string>;
}

const MAX_OPEN_CALLS = 8;
const POLL = 20 * MILLISECOND;
/** A session is closed after this many rounds of requests, on average. */
const ROUNDS_PER_SESSION = 40;

interface Session {
  readonly history: SessionHistory;
  /** A session that rarely writes can fall behind. */
  readonly writePercent: number;
  state: SessionState;
  openCalls: number;
}

export class ZnodeClient {
  readonly #context: ProcessContext;
  readonly #library: ZnodeLibrary;
  readonly #load: ZnodeLoad;
  readonly #chooser: RequestChooser;
  #session: Session | null = null;

  constructor(context: ProcessContext, library: ZnodeLibrary, load: ZnodeLoad) {
    this.#context = context;
    this.#library = library;
    this.#load = load;
    this.#chooser = new RequestChooser(context.random, `${context.name}.${context.incarnation}`);
  }

  *run(): Flow<void> {
    const context = this.#context;
    const load = this.#load;
    while (!load.isStopped) {
      const session = this.#session ?? this.#open();
      const requests = this.#chooser.next(session.writePercent);
      if (session.openCalls < MAX_OPEN_CALLS)
        for (const request of requests) this.#send(session, request);
      const wakesAt =
        context.now() +
        context.random.between(1, Math.ceil((2 * requests.length * SECOND) / load.rate));
      while (!load.isStopped && context.now() < wakesAt)
        yield* context.sleep(Math.min(SECOND, wakesAt - context.now()));
      if (context.random.chance(1, ROUNDS_PER_SESSION)) yield* this.#close();
    }
    for (;;) {
      yield* this.#until(() => load.owingReads.has(context.name));
      while (!(yield* this.#readsEverything())) yield* context.sleep(POLL);
      yield* this.#close();
      load.owingReads.delete(context.name);
    }
  }

  *#readsEverything(): Flow<boolean> {
    const session = this.#session ?? this.#open();
    if (session.state !== "connected") return false;
    const calls = this.#chooser.finalReads().map((request) => this.#send(session, request));
    yield* this.#until(() => session.openCalls === 0 || this.#session !== session);
    return calls.every(({ reply }) => reply !== null);
  }

  #open(): Session {
    const { name, random } = this.#context;
    const history: SessionHistory = { client: name, id: 0, calls: [], events: [] };
    const session: Session = {
      history,
      writePercent: random.pick([10, 60, 60]),
      state: "connecting",
      openCalls: 0,
    };
    this.#load.sessions.push(history);
    this.#session = session;
    const onState = (state: SessionState, id: number): void => {
      session.state = state;
      if (state === "connected") history.id = id;
      else if (state === "disconnected") history.events.push({ type: "disconnected" });
      else if (this.#session === session) this.#session = null;
    };
    this.#library.open(this.#load.sessionTimeoutMs, onState, (zxid) =>
      history.events.push({ type: "watchesRestored", zxid }),
    );
    return session;
  }

  *#close(): Flow<void> {
    if (this.#session === null) return;
    this.#library.close();
    yield* this.#until(() => this.#session === null);
  }

  #send(session: Session, request: ZnodeRequest): ZnodeCall {
    const { calls, events } = session.history;
    const call: ZnodeCall = { request, sentAt: this.#load.now(), reply: null };
    calls.push(call);
    session.openCalls++;
    this.#library.submit(request, {
      replied: (reply) => {
        session.openCalls--;
        if (UNKNOWN_RESULTS.includes(reply.code)) {
          call.failedAt = this.#load.now();
          return;
        }
        call.reply = { ...reply, at: this.#load.now() };
        events.push({ type: "reply", call });
        this.#chooser.learn(request, reply);
      },
      notified: (event) => events.push({ type: "watch", call, event, at: this.#load.now() }),
    });
    return call;
  }

  *#until(condition: () => boolean): Flow<void> {
    while (!condition()) yield* this.#context.sleep(POLL);
  }
}
