/** Derives from the built-in clients' traffic which member IDs a real coordinator gave out and replaced. */
import type { StaticMemberStep } from "../../../src/model/kafka/coordinator/steps.ts";
import type { RequestFrame } from "../../../src/model/protocol/frame.ts";
import type { ApiName, ResponseBody } from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";

/** One `group.instance.id` in one group. */
interface Instance {
  /** The member IDs that are not known to be replaced. */
  readonly ids: Set<string>;
  /** How many requests have asked for a new member ID. */
  requests: number;
}

export class StaticMembers {
  readonly #homeOf: (group: string) => number;
  readonly #observe: (step: StaticMemberStep) => void;
  readonly #instances = new Map<string, Instance>();
  /** For each request for a new member ID: its instance, and how many came before it. */
  readonly #arrivals = new WeakMap<RequestFrame, { instance: Instance; earlier: number }>();
  /** By group: the last generation whose assignment a member has received. */
  readonly #stored = new Map<string, number>();
  /** By group: the member IDs that were given out since then, with their generations. */
  readonly #unstored = new Map<string, Map<string, number>>();

  constructor(homeOf: (group: string) => number, observe: (step: StaticMemberStep) => void) {
    this.#homeOf = homeOf;
    this.#observe = observe;
  }

  /** A request for a new member ID replaces the old one, even if it gets no response. */
  requested(broker: number, request: RequestFrame): void {
    if (request.api !== "JoinGroup") return;
    const { groupId: group, groupInstanceId, memberId } = request.body;
    if (groupInstanceId === null || memberId !== "") return;
    const key = JSON.stringify([group, groupInstanceId]);
    const instance = this.#instances.get(key) ?? { ids: new Set(), requests: 0 };
    this.#instances.set(key, instance);
    this.#arrivals.set(request, { instance, earlier: instance.requests++ });
    this.#replaceAll(broker, group, instance);
  }

  responded(broker: number, request: RequestFrame, response: ResponseBody[ApiName]): void {
    if (request.api === "SyncGroup") {
      if ((response as ResponseBody["SyncGroup"]).errorCode !== ErrorCode.NONE) return;
      this.#synced(broker, request.body.groupId, request.body.generationId);
    } else if (request.api === "JoinGroup") {
      this.#joined(broker, request, response as ResponseBody["JoinGroup"]);
    }
  }

  #joined(
    broker: number,
    request: Extract<RequestFrame, { api: "JoinGroup" }>,
    { errorCode, memberId, generationId: generation }: ResponseBody["JoinGroup"],
  ): void {
    const arrival = this.#arrivals.get(request);
    if (arrival === undefined || errorCode !== ErrorCode.NONE) return;
    const { instance, earlier } = arrival;
    const group = request.body.groupId;
    // The coordinator may have handled two requests in either order.
    this.#replaceAll(broker, group, instance);
    instance.ids.add(memberId);
    // Without a rebalance, it stores the ID before it responds.
    const isStored = generation === this.#stored.get(group);
    if (!isStored) {
      const unstored = this.#unstored.get(group) ?? new Map<string, number>();
      this.#unstored.set(group, unstored.set(memberId, generation));
    }
    this.#step(
      broker,
      group,
      memberId,
      isStored ? { step: "stored" } : { step: "given", generation },
    );
    if (instance.requests > earlier + 1) this.#replaceAll(broker, group, instance);
  }

  #synced(broker: number, group: string, generation: number): void {
    this.#stored.set(group, generation);
    const unstored = this.#unstored.get(group);
    for (const [memberId, given] of unstored ?? []) {
      if (given > generation) continue;
      unstored?.delete(memberId);
      this.#step(broker, group, memberId, { step: "stored" });
    }
  }

  #replaceAll(broker: number, group: string, { ids }: Instance): void {
    for (const memberId of ids) this.#step(broker, group, memberId, { step: "replaced" });
    ids.clear();
  }

  #step(broker: number, group: string, memberId: string, change: StaticMemberStep["change"]): void {
    const home = this.#homeOf(group);
    this.#observe({ kind: "StaticMemberStep", broker, group, home, memberId, change });
  }
}
