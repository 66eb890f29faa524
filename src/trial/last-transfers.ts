/**
 * Waits for the last transfers of a real client library. The recovery probe takes over each transactional
 * ID with the model's client, which would fence a library that is still retrying and hide that it is stuck.
 */
import type { Finding } from "../checks/finding.ts";
import { every } from "../cluster/convergence.ts";
import type { RecordFailed, TransferBegan, TransferEnded } from "../model/clients/observations.ts";
import { clusterFacts, transferNames } from "../scenario/facts.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { SECOND, type World } from "../sim/index.ts";
import { checksRecovery, homeOf, PATIENCE, takesWrites, unfulfilled } from "./recovery-probe.ts";

export class LastTransfers {
  readonly #world: World;
  readonly #scenario: Scenario;
  /** The clients that have yet to complete a transfer after the faults. */
  readonly #owing: Set<string>;
  /** The name of each client's open transfer. */
  readonly #open = new Map<string, string>();
  /** The error of each client's latest transfer, or of one of its sends. */
  readonly #errors = new Map<string, string>();

  /** Returns undefined if the scenario has no transfers on a real library. */
  static of(world: World, scenario: Scenario, load: Load): LastTransfers | undefined {
    return scenario.clients && scenario.transfers && new LastTransfers(world, scenario, load);
  }

  private constructor(world: World, scenario: Scenario, load: Load) {
    this.#world = world;
    this.#scenario = scenario;
    this.#owing = new Set(mustRecover(scenario) ? transferNames(scenario) : []);
    world.observers.on<TransferBegan>("TransferBegan", ({ client, transfer }) => {
      this.#open.set(client, transfer);
      this.#errors.delete(client);
    });
    world.observers.on<RecordFailed>("RecordFailed", ({ producer, code }) => {
      this.#errors.set(producer, code);
    });
    world.observers.on<TransferEnded>("TransferEnded", ({ client, code }) => {
      this.#open.delete(client);
      if (code !== null) this.#errors.set(client, code);
      if (load.stopped && !this.#errors.has(client)) this.#owing.delete(client);
    });
  }

  /** True if the client has to start another transfer, although the load has stopped. */
  owes(client: string): boolean {
    return this.#owing.has(client);
  }

  crashed(client: string): void {
    this.#open.delete(client);
  }

  /** Returns a finding for each client that does not finish. A cluster that is still down excuses them. */
  finish(hasConverged: boolean, isStopped: () => boolean): Finding[] {
    const world = this.#world;
    const late = (): string[] => [...new Set([...this.#open.keys(), ...this.#owing])];
    const isDone = (): boolean => isStopped() || late().length === 0;
    const rest = Math.ceil(SECOND / (this.#scenario.transfers?.rate ?? 1));
    if (hasConverged && !isDone())
      world.runUntilCondition(every(5, isDone), world.now + rest + PATIENCE);
    const stuck = hasConverged && !isStopped() ? late() : [];
    this.#owing.clear();
    return stuck.map((who) => {
      const open = this.#open.get(who);
      const error = this.#errors.get(who) ?? null;
      const what =
        open === undefined || error !== null ? "complete a transfer" : `end transfer ${open}`;
      return unfulfilled({ who, what, place: homeOf(who, this.#scenario), error }, world.now);
    });
  }
}

type Load = { readonly stopped: boolean };

function mustRecover(scenario: Scenario): boolean {
  const { transfers, topics, admin } = scenario;
  const topic = transfers?.topic ?? topics[0]?.name ?? "";
  const isDeleted = admin.some((one) => one["delete-topic"] === topic);
  return checksRecovery(scenario) && !isDeleted && takesWrites(clusterFacts(scenario), topic);
}
