/**
 * Runs a trial again, and bounds each figure of its health by what the simulated machines and links show. A
 * figure may not count a time in which nothing was wrong, or leave out one in which no replica could lead.
 */

import { actsLike } from "../../src/faults/alike.ts";
import type { FaultKind } from "../../src/faults/plan.ts";
import { MILLISECOND, type Micros, SECOND } from "../../src/sim/index.ts";
import { healthOf } from "../../src/trial/failure/health.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import { Trial, type TrialOptions } from "../../src/trial/trial.ts";
import type { Partition } from "../recount/metadata.ts";
import { Witness } from "./witness.ts";

const PERIOD: Micros = 50 * MILLISECOND;

/** Samples miss a part of each state, and a voter that follows again has yet to catch up. */
const SLACK: Micros = SECOND;

/** A voter can keep its role under any other fault, and still be of no use. */
const VISIBLE_FAULTS: readonly FaultKind[] = ["kill", "pause", "partition", "power-off"];

class Sampler {
  /** By figure or voter, the times of the samples that it may count. */
  readonly allowed = new Map<string, Set<Micros>>();
  /** The samples in which a partition had no leader, or no running replica in its ISR. */
  readonly leaderless = new Set<Micros>();
  readonly #witness: Witness;

  constructor(witness: Witness) {
    this.#witness = witness;
  }

  take(at: Micros): void {
    const { monitor, world, trial } = this.#witness;
    const allow = (name: string, isAllowed: boolean): void => {
      if (isAllowed) this.allowed.set(name, (this.allowed.get(name) ?? new Set()).add(at));
    };
    const metrics = monitor.sample();
    allow("offline", metrics.offline > 0);
    allow("underReplicated", metrics.underReplicated + metrics.offline > 0);
    for (const [name, partition] of monitor.metadata.partitions) {
      const hasReplica = partition.isr.some((id) => this.#witness.runs(`b${id}`));
      if (partition.leader < 0 || !hasReplica) this.leaderless.add(at);
      if (partition.leader < 0) continue;
      const isServed = this.#isServed(name, partition);
      allow("offline", !isServed);
      allow("underReplicated", !isServed || !this.#isReplicated(name, partition));
    }
    const voters = world.nodes.filter(({ name }) => /^(zk|ctl)\d/.test(name));
    const isHindered = trial.injector.inForce.some(
      ({ kind, targets }) =>
        !actsLike(kind, ...VISIBLE_FAULTS) && voters.some(({ name }) => targets.includes(name)),
    );
    for (const voter of voters) allow(voter.name, isHindered || !monitor.quorum().includes(voter));
  }

  #isServed(name: string, { leader }: Partition): boolean {
    const clients = this.#witness.world.nodes.filter(({ name }) => /^[pct]\d/.test(name));
    return (
      this.#hasRole(`b${leader}`, name) &&
      this.#witness.process(`b${leader}`).roles.get(name)?.leads === true &&
      clients.some((client) => this.#areLinked(client.name, `b${leader}`))
    );
  }

  #isReplicated(name: string, { leader, isr }: Partition): boolean {
    const endOf = (id: number): number => this.#witness.process(`b${id}`).logEnds.get(name) ?? 0;
    const { highWatermarks } = this.#witness.process(`b${leader}`);
    return (
      (highWatermarks.get(name) ?? 0) >= endOf(leader) &&
      isr.every((id) => this.#hasRole(`b${id}`, name) && this.#areLinked(`b${id}`, `b${leader}`))
    );
  }

  #hasRole(broker: string, partition: string): boolean {
    const { roles, hasFailedDirectory } = this.#witness.process(broker);
    return this.#witness.runs(broker) && roles.has(partition) && !hasFailedDirectory;
  }

  #areLinked(one: string, other: string): boolean {
    return one === other || !this.#witness.isCut(one, other);
  }
}

export function healthProblems(options: TrialOptions, { outcome, phases }: TrialResult): string[] {
  const trial = new Trial(options);
  const sampler = new Sampler(new Witness(trial));
  const [from = 0, loadEnd = 0, end = 0] = [phases[0]?.to, phases[1]?.to, phases.at(-1)?.to];
  for (let at = from; at < end; at += PERIOD) trial.world.at(at + 1, () => sampler.take(at));
  trial.run();
  trial.world.close();
  const { offline = 0, underReplicated = 0 } = healthOf(outcome) ?? {};
  const figures = new Map(Object.entries({ offline, underReplicated }));
  for (const { server, time } of outcome.absentVoters ?? [])
    figures.set(server, (figures.get(server) ?? 0) + time);
  const problems = [...figures].flatMap(([name, time]) => {
    const most = PERIOD * (sampler.allowed.get(name)?.size ?? 0);
    return time <= most + SLACK ? [] : `${name} is ${time}, but can be at most ${most}`;
  });
  const least = PERIOD * [...sampler.leaderless].filter((at) => at < loadEnd).length;
  if (offline < least - SLACK) problems.push(`offline is ${offline}, but is at least ${least}`);
  return problems;
}
