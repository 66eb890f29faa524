/** Records when each instance began each of its steps, and when it could first know the result. */
import type { CommitRequested } from "../../../../src/faults/triggers/applications.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../../../src/protocol/apis.ts";
import { bytesToText } from "../../../../src/protocol/bytes.ts";
import type { Step } from "../../../../src/scenario/applications/effects-schema.ts";
import { MILLISECOND, type Micros, SECOND, type World } from "../../../../src/sim/index.ts";
import type { OutsideAsked } from "../../../../src/trial/applications/observations.ts";
import { partitionName } from "../../../../src/workloads/history-recorder.ts";
import type { Input, InputScript } from "../../../../src/workloads/input-script.ts";
import { endpointOf } from "../effects/items.ts";
import type { ServiceWritten } from "../neighbors/service-host.ts";
import { requestName } from "../neighbors/statements.ts";

export interface TakenStep extends Omit<Step, "nth" | "when"> {
  readonly instance: string;
  /** When the request left the instance. For a fetch, it is when the records arrived. */
  readonly began: Micros;
  /** A time at which it had taken effect, and no response had arrived. Null if there was none. */
  tookEffect: Micros | null;
  /** The number of records that it fetched or sent. */
  readonly records?: number;
  /** For a send, the headers of all its records. */
  readonly headers?: readonly (readonly [string, string])[];
  /** For a fetch, the name of the partition. */
  readonly partition?: string;
  /** For a write or a call, the machine that served it. */
  readonly server?: string;
  /** For a write, the tables or collections that it names. */
  readonly tables?: readonly string[];
  /** For a write, the name by which a fault can reject it. */
  readonly request?: string;
  /** The inputs whose IDs its request has, in that order. */
  readonly inputs?: readonly Input[];
  /** For a commit, the offsets that it advanced, by partition name. */
  readonly offsets?: ReadonlyMap<string, number>;
  readonly incarnation: number;
}

/** What an instance has sent on one connection since the last write that was committed on it. */
interface SentBytes {
  at: Micros;
  text: string;
  isCommitted: boolean;
}

/** A connection that only reads would otherwise keep all of its requests. */
const MOST_BYTES_KEPT = 65_536;

/** The session timeout of the consumer protocol, which no request states. */
const DEFAULT_SESSION = 45 * SECOND;

/** Names a write without its values, which differ between inputs and may be private. */
function describeWrite({
  service,
  what,
  writes,
}: ServiceWritten): Pick<TakenStep, "place" | "tables" | "request"> {
  const names = what.split("; ").map(requestName);
  const request = writes.at(-1) ?? names.findLast((name) => name.includes(" ")) ?? names[0] ?? "";
  return {
    request,
    place: writes.join(", ") || `${service} ${request}`,
    tables: [...new Set(writes.map((write) => write.slice(write.indexOf(" ") + 1)))],
  };
}

export class StepLog {
  readonly taken: TakenStep[] = [];
  /** The longest session timeout that a member has asked for. */
  #session: Micros = 0;
  readonly #world: World;
  /** The application of each instance whose steps are recorded. */
  readonly #applications = new Map<string, string>();
  /** The connection that an instance last wrote to, by the names of both machines. */
  readonly #lastSent = new Map<string, SentBytes>();
  readonly #script: InputScript | undefined;
  readonly #inFlight = new WeakMap<object, readonly TakenStep[]>();
  /** By instance, group and partition. */
  readonly #committed = new Map<string, number>();

  constructor(world: World, script: InputScript | undefined) {
    this.#script = script;
    this.#world = world;
    world.observers.on<ServiceWritten>("ServiceWritten", (fact, node) =>
      this.#served(fact.client, node, { kind: "write", ...describeWrite(fact) }),
    );
    world.observers.on<OutsideAsked>("OutsideAsked", ({ client, what, body }, node) => {
      const place = endpointOf(what.replace(/\?.*/, ""));
      this.#served(client, node, { kind: "call", place }, `${what} ${body}`);
    });
  }

  get sessionTimeout(): Micros {
    return this.#session || DEFAULT_SESSION;
  }

  follow(instance: string, application: string): void {
    this.#applications.set(instance, application);
  }

  /** Returns the listener for the bytes that the instance writes to a new connection. */
  connected(instance: string, neighbor: string): (bytes: Uint8Array) => void {
    const sent: SentBytes = { at: 0, text: "", isCommitted: false };
    return (bytes) => {
      if (this.#script !== undefined)
        sent.text =
          (sent.isCommitted ? "" : sent.text.slice(-MOST_BYTES_KEPT)) + bytesToText(bytes);
      sent.at = this.#world.now;
      sent.isCommitted = false;
      this.#lastSent.set(`${instance} ${neighbor}`, sent);
    };
  }

  #inputsIn(text: string): Input[] {
    const positionOf = ({ ids }: Input): number =>
      Math.max(...ids.map((id) => text.lastIndexOf(id)));
    const named = this.#script?.sent.filter((input) => positionOf(input) >= 0) ?? [];
    return named.sort((a, b) => positionOf(a) - positionOf(b));
  }

  fetched(instance: string, partition: string, records: number): void {
    const place = partition.slice(0, partition.lastIndexOf("-"));
    const tookEffect = this.#world.now + 1;
    this.#add(instance, { kind: "fetch", place, partition, records, tookEffect });
  }

  requested(instance: string, api: ApiName, request: RequestBody[ApiName]): void {
    if (api === "Produce")
      this.#inFlight.set(request, this.#sends(instance, request as RequestBody["Produce"]));
    else if (api === "OffsetCommit")
      this.#inFlight.set(request, this.#commits(instance, request as RequestBody["OffsetCommit"]));
    else if (api === "EndTxn" && (request as RequestBody["EndTxn"]).committed)
      this.#inFlight.set(request, this.#add(instance, { kind: "commit", place: "transaction" }));
    else if (api === "JoinGroup") {
      const { sessionTimeoutMs } = request as RequestBody["JoinGroup"];
      this.#session = Math.max(this.#session, sessionTimeoutMs * MILLISECOND);
    }
  }

  responded(request: RequestBody[ApiName], response: ResponseBody[ApiName]): void {
    for (const step of this.#inFlight.get(request) ?? [])
      if (!hasError(response)) step.tookEffect = this.#world.now - 1;
  }

  #sends(instance: string, { topicData, acks }: RequestBody["Produce"]): TakenStep[] {
    return topicData.flatMap(({ name, partitionData }) =>
      this.#add(instance, {
        kind: "send",
        place: name,
        records: partitionData.reduce((sum, { records }) => sum + records.records.length, 0),
        inputs: partitionData
          .flatMap(({ records }) => records.records)
          .flatMap(({ key, value }) => this.#inputsIn(`${key} ${value}`)),
        headers: partitionData.flatMap(({ records }) =>
          records.records.flatMap(({ headers }) => headers),
        ),
        tookEffect: acks === 0 ? this.#world.now + 1 : null,
      }),
    );
  }

  /** Some clients commit the same offsets again and again, which is no step of an input. */
  #commits(instance: string, request: RequestBody["OffsetCommit"]): TakenStep[] {
    const step: CommitRequested = { kind: "CommitRequested", request };
    this.#world.observeStep(step, this.#world.nodeNamed(instance)?.id ?? -1);
    return request.topics.flatMap(({ name, partitions }) => {
      const offsets = new Map<string, number>();
      for (const { partitionIndex, committedOffset } of partitions) {
        const partition = partitionName(name, partitionIndex);
        const key = `${instance} ${request.groupId} ${partition}`;
        if (committedOffset > (this.#committed.get(key) ?? 0))
          offsets.set(partition, committedOffset);
        this.#committed.set(key, committedOffset);
      }
      return offsets.size > 0
        ? this.#add(instance, { kind: "commit", place: `offset of ${name}`, offsets })
        : [];
    });
  }

  #served(
    instance: string,
    node: number,
    step: Pick<TakenStep, "kind" | "place">,
    text?: string,
  ): void {
    const { now } = this.#world;
    const server = this.#world.node(node).name;
    const sent = this.#lastSent.get(`${instance} ${server}`);
    if (sent !== undefined) sent.isCommitted = true;
    const inputs = this.#inputsIn(text ?? sent?.text ?? "");
    this.#add(instance, { ...step, server, inputs, began: sent?.at ?? now, tookEffect: now + 1 });
  }

  /** Returns nothing for an instance that is not followed. */
  #add(
    instance: string,
    parts: Pick<TakenStep, "kind" | "place"> & Partial<TakenStep>,
  ): TakenStep[] {
    const application = this.#applications.get(instance);
    if (application === undefined) return [];
    const incarnation = this.#world.nodeNamed(instance)?.incarnation ?? 0;
    const step = {
      application,
      instance,
      incarnation,
      began: this.#world.now,
      tookEffect: null,
      ...parts,
    };
    this.taken.push(step);
    return [step];
  }
}

function hasError(response: unknown): boolean {
  if (typeof response !== "object" || response === null) return false;
  return Object.entries(response).some(([name, part]) =>
    name === "errorCode" ? part !== 0 : hasError(part),
  );
}
