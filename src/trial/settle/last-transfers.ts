/**
 * Waits for the transfers that are open when the load stops, and for one more from each client that has not
 * shown that it works. The recovery probe takes over each transactional ID with the model's client, which
 * would fence a client that is still retrying and hide that it is stuck.
 */
import type { Finding } from "../../checks/finding.ts";
import { every } from "../../cluster/convergence.ts";
import { clusterFacts, transferNames } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { type Micros, SECOND, type World } from "../../sim/index.ts";
import { exhaustedRetries, expiringInitializations } from "./blocking-settings.ts";
import { checksRecovery, homeOf, PATIENCE, takesWrites, unfulfilled } from "./recovery-probe.ts";
import { producerPatience, type Unrecovered, whyPermanent, whyUnserved } from "./stuck.ts";

type Load = { readonly stopped: boolean };

export class LastTransfers {
  readonly #world: World;
  readonly #scenario: Scenario;
  /** True if every client must complete a transfer after the faults. */
  readonly #mustRecover: boolean;
  readonly #whyUnserved: string | null;
  /** The clients that have yet to show that they can complete a transfer. */
  readonly #owing: Set<string>;
  /** False once the clients are no longer asked for transfers. */
  #isAsking: boolean;
  /** The name of each client's open transfer. */
  readonly #open = new Map<string, string>();
  /** The error of each client's latest transfer, or of one of its sends. */
  readonly #errors = new Map<string, string>();
  /** Each client's latest failed send, even if it has started another transfer since. */
  readonly #failedSends = new Map<string, { readonly code: string; readonly at: Micros }>();
  /** When the coordinator last gave each client a new epoch, unless it has begun a transfer since. */
  readonly #initializedAt = new Map<string, Micros>();

  /** Returns undefined if the scenario has no transfers. */
  static of(
    world: World,
    scenario: Scenario,
    load: Load,
    owesCommit: () => boolean,
  ): LastTransfers | undefined {
    return scenario.transfers && new LastTransfers(world, scenario, load, owesCommit);
  }

  private constructor(world: World, scenario: Scenario, load: Load, owesCommit: () => boolean) {
    this.#world = world;
    this.#scenario = scenario;
    this.#mustRecover = scenario.clients !== undefined && checksRecovery(scenario);
    this.#whyUnserved = whyUnserved(scenario, "transfers");
    this.#isAsking = isWritable(scenario);
    this.#owing = new Set(transferNames(scenario));
    world.observers.on("TransferBegan", ({ client, transfer }) => {
      this.#open.set(client, transfer);
      this.#errors.delete(client);
      this.#initializedAt.delete(client);
    });
    world.observers.on("TransactionChanged", ({ transactionalId, to }, _node, at) => {
      if (to === "Empty") this.#initializedAt.set(transactionalId, at);
    });
    world.observers.on("RecordFailed", ({ producer, code }, _node, at) => {
      this.#errors.set(producer, code);
      this.#failedSends.set(producer, { code, at });
    });
    world.observers.on("TransferEnded", ({ client, code, how }) => {
      this.#open.delete(client);
      if (code !== null) this.#errors.set(client, code);
      const isLast = this.#open.size === 0 && [...this.#owing].every((one) => one === client);
      const isLastAborted = load.stopped && isLast && how === "given up";
      if (this.#errors.has(client) || (isLastAborted && owesCommit())) this.#owing.add(client);
      else if (load.stopped || !this.#mustRecover) this.#owing.delete(client);
    });
  }

  /** True if the client has to start another transfer, although the load has stopped. */
  owes(client: string): boolean {
    return this.#isAsking && this.#owing.has(client) && this.#whyHopeless(client) === null;
  }

  crashed(client: string): void {
    this.#open.delete(client);
    this.#owing.add(client);
  }

  /** Returns the clients that do not finish. A cluster that is still down excuses them. */
  finish(
    hasConverged: boolean,
    isStopped: () => boolean,
  ): { unrecovered: Unrecovered[]; findings: Finding[] } {
    const [world, scenario] = [this.#world, this.#scenario];
    const { rate = 1, config = {} } = scenario.transfers ?? {};
    const names = transferNames(scenario).filter((name) => !world.nodeNamed(name)?.isHeld);
    const isLate = (client: string): boolean => this.#open.has(client) || this.owes(client);
    const isDone = (): boolean => isStopped() || !names.some(isLate);
    const patience =
      Math.ceil(SECOND / rate) + Math.max(PATIENCE, producerPatience(scenario, config));
    if (hasConverged) world.runUntilCondition(every(5, isDone), world.now + patience);
    const judged = hasConverged && !isStopped() ? names : [];
    const stuck = judged.filter((client) => isLate(client) || this.#whyHopeless(client) !== null);
    this.#isAsking = false;
    // A library must at least end its open transfer, with or without the recovery check.
    const isAtFault = (client: string): boolean =>
      this.#mustRecover || (scenario.clients !== undefined && this.#isHanging(client));
    return {
      unrecovered: stuck.map((client) => ({
        client,
        of: "transactions",
        place: homeOf(client, scenario),
        error: this.#errors.get(client) ?? null,
        reason:
          this.#whyHopeless(client) ??
          this.#whyForgotten(client) ??
          this.#whyOutOfTime(client, world.now - patience / 2),
      })),
      findings: stuck.filter(isAtFault).map((client) => this.#findingOf(client)),
    };
  }

  #whyHopeless(client: string): string | null {
    return this.#whyUnserved ?? whyPermanent({ code: this.#errors.get(client) ?? "" });
  }

  /** One such error is no reason to give up, because the next producer registers the ID again. */
  #whyForgotten(client: string): string | null {
    const { transfers, cluster } = this.#scenario;
    const expires =
      Number(cluster.config["transactional.id.expiration.ms"]) < 1000 / (transfers?.rate ?? 1);
    return expires && this.#errors.get(client) === "INVALID_PRODUCER_ID_MAPPING"
      ? "transactional.id.expiration.ms is shorter than the time between its transactions"
      : null;
  }

  /** Only a client whose attempts still failed after `since` keeps trying. Any other is hanging. */
  #whyOutOfTime(client: string, since: Micros): string | null {
    const isInitializing = (this.#initializedAt.get(client) ?? -Infinity) > since;
    const { code = "", at = -Infinity } = this.#failedSends.get(client) ?? {};
    const ofSends = at > since ? exhaustedRetries(this.#scenario, code) : null;
    return ofSends ?? (isInitializing ? expiringInitializations(this.#scenario) : null);
  }

  #isHanging(client: string): boolean {
    return this.#open.has(client) && !this.#errors.has(client);
  }

  #findingOf(who: string): Finding {
    const what = this.#isHanging(who)
      ? `end transfer ${this.#open.get(who)}`
      : "complete a transfer";
    const error = this.#errors.get(who) ?? null;
    const place = homeOf(who, this.#scenario);
    return unfulfilled({ kind: "transfer", who, what, place, error }, this.#world.now);
  }
}

function isWritable(scenario: Scenario): boolean {
  const { transfers, topics, admin } = scenario;
  const topic = transfers?.topic ?? topics[0]?.name ?? "";
  const isDeleted = admin.some((one) => one["delete-topic"] === topic);
  return !isDeleted && takesWrites(clusterFacts(scenario), topic);
}
