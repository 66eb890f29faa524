/** Bugs that the checks must find through a driver, each next to the same trial without the bug. */
import { checksOf, exampleOf, report, type Settings, trialOf } from "./trials.ts";

interface Planted {
  readonly name: string;
  readonly scenario: string;
  /** Options of the library, which break what the scenario's settings promise. */
  readonly options: Settings;
  readonly caughtBy: string;
}

const NOT_IDEMPOTENT = { "clients.producer.enable.idempotence": "false" };

export const PLANTED: readonly Planted[] = [
  {
    name: "retries have no sequence numbers",
    scenario: "lab/bench/clients/retries.yaml",
    options: NOT_IDEMPOTENT,
    caughtBy: "duplicate",
  },
  {
    name: "a send succeeds before it is replicated",
    scenario: "lab/bench/clients/failover.yaml",
    options: { ...NOT_IDEMPOTENT, "clients.producer.acks": "1" },
    caughtBy: "NoAcknowledgedWriteLost",
  },
  {
    name: "poll returns aborted records",
    scenario: "lab/bench/clients/aborts.yaml",
    options: { "clients.consumer.isolation.level": "read_uncommitted" },
    caughtBy: "G1a",
  },
];

export function findPlantedBugs(libraries: readonly string[]): void {
  for (const clients of libraries) {
    for (const { name, scenario, options, caughtBy } of PLANTED) {
      const sound = trialOf(scenario, "1", { clients });
      const broken = trialOf(scenario, "1", { clients, ...options });
      const isCaught = broken.violations.some(({ check }) => check === caughtBy);
      const line = `${clients}, ${name}: ${checksOf(broken)}; without the bug: ${checksOf(sound)}`;
      report(isCaught && sound.verdict === "held", line);
    }
  }
}

export function findFixedBug(): void {
  for (const [version, verdict] of [
    ["1.22.1", "violated"],
    ["1.22.2", "held"],
  ] as const) {
    const result = trialOf(exampleOf("acknowledged-unwritten"), "1", {
      "clients.version": version,
    });
    report(result.verdict === verdict, `franz-go ${version}: ${checksOf(result)}`);
  }
}
