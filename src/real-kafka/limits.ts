/** What a trial of Kafka's own code cannot have, said before anything starts. */
import type { Scenario } from "../scenario/scenario.ts";

/** Something that the user can fix. */
export class CannotRunKafka extends Error {}

/** Of a broker or controller, seen in trials of a few minutes; with what the machine itself should keep. */
const MACHINE_BYTES = 250e6;
const SPARE_BYTES = 500e6;
/** Five brokers and five servers, as the swarm may draw them. */
const LARGE_CLUSTER = 10;

/** How many trials may run side by side, of so many that are wanted; one at least. */
export function clustersAtOnce(wanted: number, available = process.availableMemory()): number {
  const fit = Math.floor((available - SPARE_BYTES) / (LARGE_CLUSTER * MACHINE_BYTES));
  return Math.max(1, Math.min(wanted, fit));
}

/** Throws CannotRunKafka. */
export function refuseForReal({ cluster }: Scenario, version: string): void {
  const { brokers, zookeeper, controllers = 0, combined, voters = controllers } = cluster;
  if (zookeeper > 0 && !version.startsWith("3.")) {
    throw new CannotRunKafka(`--mode zookeeper: Kafka ${version} runs in KRaft mode only`);
  }
  if (voters !== controllers) {
    throw new CannotRunKafka(
      `cluster.voters: ${voters} of ${controllers} controllers: with Kafka's own code all of them vote`,
    );
  }
  if (combined === true) {
    throw new CannotRunKafka(
      "cluster.combined: with Kafka's own code controllers have machines of their own: " +
        "--set cluster.combined=false",
    );
  }
  const fewer = `--set cluster.${zookeeper > 0 ? "zookeeper" : "controllers"}=1`;
  refuseWithoutMemory(brokers + zookeeper + controllers, ` Fewer machines: ${fewer}`);
}

/** Throws CannotRunKafka. */
export function refuseWithoutMemory(machines: number, advice = ""): void {
  const available = process.availableMemory();
  const needed = machines * MACHINE_BYTES + SPARE_BYTES;
  if (needed <= available) return;
  throw new CannotRunKafka(
    `${machines} JVMs need ${gigabytes(needed)} of memory, and ${gigabytes(available)} are free.${advice}`,
  );
}

function gigabytes(bytes: number): string {
  return `${(bytes / 1e9).toFixed(1)} GB`;
}
