/** Keeps the load running after healing if faults have blocked every write of some kind of client. */

import type { ClusterFacts } from "../../checks/invariants/index.ts";
import { every } from "../../cluster/convergence.ts";
import type { FaultInjector } from "../../faults/injector.ts";
import { producerNames } from "../../scenario/facts.ts";
import { type Micros, parseDuration, SECOND, type World } from "../../sim/index.ts";
import { SendCounter } from "../../workloads/send-counter.ts";
import type { ClientParts } from "../assemble/clients.ts";
import type { OwnRuntime } from "../own-parts.ts";
import type { Contribution, Participant } from "../participant.ts";
import { takesWrites } from "./recovery-probe.ts";
import { producerPatience, whyPermanent } from "./stuck.ts";

interface Parts extends Pick<ClientParts, "scenario" | "recorder"> {
  readonly world: World;
  readonly facts: ClusterFacts;
  readonly injector: FaultInjector;
  readonly reporter: { readonly stopped: boolean };
  readonly clients: ClientParts;
  readonly own: OwnRuntime;
  readonly participants: readonly Participant[];
  readonly duration: Micros;
}

export class LateLoad implements Participant {
  readonly #parts: Parts;
  /** True if the load continued after healing for one kind of client, or after listed faults. */
  #isExtended = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /**
   * Returns a test that stays true while the load must not stop. Call it when the faults end. After listed
   * faults, a send that is in flight gets its retries first, and `resumeProducers` does the rest.
   */
  watchBlockedWriters(): () => boolean {
    const { scenario, recorder, participants } = this.#parts;
    const { nemesis, healAfter, producers, transfers } = scenario;
    const isRandom = nemesis !== undefined && healAfter === undefined;
    const hasLoad = isRandom && (producers.length > 0 || transfers !== undefined);
    const isIdle = (): boolean => hasLoad && recorder.acknowledged === 0;
    if (!this.#applies) return isIdle;
    const blocked = participants.filter((participant) => participant.owesWrite?.(!isRandom));
    const applicationsOwe = this.#watchApplications(isRandom);
    const producersOwe = (): boolean =>
      isRandom &&
      producers.length > 0 &&
      recorder.acknowledged === recorder.acknowledgedInTransactions;
    const owesWrite = (): boolean =>
      producersOwe() || applicationsOwe() || blocked.some((one) => one.owesWrite?.(false));
    return () => isIdle() || this.#extendsIf(owesWrite());
  }

  /** Only their sends show whether applications are meant to write. */
  #watchApplications(isRandom: boolean): () => boolean {
    const { scenario, recorder } = this.#parts;
    if (scenario.apps.length === 0 || recorder.acknowledged > 0) return () => false;
    const { failed, indeterminate } = recorder.counts();
    const { pending } = recorder;
    const isBlocked = isRandom
      ? pending + failed + indeterminate > 0
      : pending === 0 && failed + indeterminate > 0 && scenario.producers.length === 0;
    return () => isBlocked && recorder.acknowledged === 0;
  }

  /** True if a client whose transfer was aborted on purpose must try another, because none has committed. */
  owesCommit(): boolean {
    const { scenario, recorder } = this.#parts;
    const canCommit = (scenario.transfers?.aborts ?? 0) < 100;
    return this.#extendsIf(this.#applies && canCommit && recorder.acknowledgedInTransactions === 0);
  }

  /**
   * Call it once the cluster has converged. If no producer has written by then, or only to topics
   * that were deleted unread, their load continues until one writes. Returns true if it did.
   */
  resumeProducers(): boolean {
    const { scenario, recorder, clients, facts, world, duration, reporter } = this.#parts;
    if (!this.#applies) return false;
    const steady = scenario.producers.flatMap((group, i) => {
      const { sends, start = "0s", topics = scenario.topics.map(({ name }) => name) } = group;
      const isMeant = sends === undefined && (parseDuration(start) as Micros) < duration;
      const canWrite = isMeant && topics.some((topic) => takesWrites(facts, topic));
      return canWrite ? producerNames(scenario, i).map((name) => ({ ...group, name })) : [];
    });
    const all = scenario.producers.flatMap((_, i) => producerNames(scenario, i));
    const sends = new SendCounter(recorder, all);
    const isHopeless = ({ name }: { readonly name: string }): boolean =>
      [...(clients.words.failed.get(name)?.values() ?? [])].some(
        ({ error }) => whyPermanent(error) !== null,
      );
    const gone = this.#isUnwritten() ? sends.count().acknowledged : 0;
    const isDone = (): boolean =>
      reporter.stopped || steady.every(isHopeless) || sends.count().acknowledged > gone;
    if (!this.#extendsIf(!isDone())) return false;
    const patience = steady.map(
      ({ rate, config }) => Math.ceil(SECOND / rate) + producerPatience(scenario, config),
    );
    clients.resumption.during(() =>
      world.runUntilCondition(every(20, isDone), world.now + Math.max(...patience)),
    );
    return true;
  }

  /** True if a topic was deleted, no reader has had a record, and the topics that exist have none. */
  #isUnwritten(): boolean {
    const { scenario, recorder, clients } = this.#parts;
    const { topics } = clients.cluster.view;
    const logs = scenario.topics
      .flatMap(({ name }) => topics.get(name) ?? [])
      .flatMap(({ assignment, newestLeader }) => (assignment && newestLeader) ?? []);
    const isEmpty = logs.every((log) => log.logEndOffset === 0);
    // A log is also empty once it has lost all its records, and that is a result.
    const hasDeletion = scenario.admin.some((action) => action["delete-topic"] !== undefined);
    return hasDeletion && logs.length > 0 && isEmpty && recorder.counts().polled === 0;
  }

  contribution(): Contribution {
    return { activity: this.#isExtended ? { lateLoad: true } : {} };
  }

  get #applies(): boolean {
    const { scenario, injector, own } = this.#parts;
    if (scenario.healAfter !== undefined) return false;
    return scenario.nemesis !== undefined || injector.applied.length > 0 || own.hasAppliedFault;
  }

  #extendsIf(isBlocked: boolean): boolean {
    this.#isExtended ||= isBlocked;
    return isBlocked;
  }
}
