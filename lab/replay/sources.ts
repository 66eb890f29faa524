/** Gets a failure file for a cause from each of the five sources, as a user would. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { clusters, trialProperty, workloads } from "../../entries/fast-check.ts";
import type { TrialResult } from "../../entries/index.ts";
import type { TestFolder } from "../../entries/testing/captured.ts";
import { variantIn } from "../../src/cli/testing/explore.ts";
import type { RandomStream } from "../../src/sim/index.ts";
import type { Cause, Settings } from "./causes.ts";

const PREDICATES = {
  loss: ({ outcome }: TrialResult): boolean => outcome.lost === 0,
  duplicate: ({ outcome }: TrialResult): boolean => outcome.duplicated === 0,
};

export function setFlags(settings: Settings): string[] {
  return Object.entries(settings).flatMap(([key, value]) => ["--set", `${key}=${value}`]);
}

export function folderOf({ code, name }: Cause): string {
  return `${code ? "variants" : "settings"}/${name}`;
}

export async function recordFailures(
  project: TestFolder,
  cause: Cause,
  random: RandomStream,
  shrinkBudget: string,
): Promise<void> {
  const { name, harm, settings, code } = cause;
  const variant = code ? variantIn(project, name, code.broken).split(" ") : [];
  const flags = [...setFlags(settings), ...variant, "--fail-on", harm];
  const keep = (source: string): void =>
    cpSync(join(project.path, "store/latest"), join(project.path, folderOf(cause), source), {
      recursive: true,
      dereference: true,
    });
  const record = async (source: string, ...args: string[]): Promise<boolean> => {
    const { code: exitCode, err } = await project.trial(source, ...args);
    if (exitCode > 2) throw new Error(err);
    const hasFile = exitCode === (source === "shrink" ? 0 : 1);
    if (hasFile) keep(source);
    return hasFile;
  };
  const faults = (): object[] => cause.faults(random.between(500, 1200));
  const seed = (): number => random.between(1, 1_000_000);
  const scenario = (): string => {
    const fields = {
      timeouts: "fast",
      duration: "8s",
      cluster: { brokers: 3, zookeeper: 1 },
      topics: [{ name: "orders" }],
      producers: [{ rate: random.between(3, 6) }],
      faults: faults(),
    };
    project.write("orders.yaml", JSON.stringify(fields));
    return "orders.yaml";
  };
  const property = (): boolean => {
    const parts = {
      cluster: clusters({
        mode: "zookeeper",
        brokers: 3,
        quorum: 1,
        partitions: 1,
        replicationFactor: 3,
      }),
      workload: workloads({ kind: "records", rate: 4, duration: "8s" }),
      settings,
      faults: faults() as never,
    };
    const options = {
      cwd: project.path,
      ...(code && { variant: join(project.path, `${name}.ts`) }),
    };
    const once = { seed: seed(), numRuns: 1, endOnFailure: true };
    const { failed } = fc.check(trialProperty(parts, PREDICATES[harm], options), once);
    if (failed) keep("property");
    return failed;
  };
  const sources = [
    () => record("run", scenario(), "--seed", `${seed()}`, ...flags),
    () => record("campaign", scenario(), "--seeds", `${seed()}`, "--workers", "0", ...flags),
    () => record("shrink", "store/latest/failure.json", "--budget", shrinkBudget),
    () =>
      record(
        "explore",
        "--faults",
        "2",
        ...(harm === "loss" ? ["--only", "kill,stall"] : []),
        ...flags,
      ),
    property,
  ];
  for (const source of sources) {
    for (let attempt = 1; !(await source()); attempt++)
      if (attempt === 30) throw new Error(`${name} does not fail in ${source}`);
  }
}
