/** The trials whose results are stored. They use only the built library and the command. */
import { spawnSync } from "node:child_process";
import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type * as Library from "kafka-trial";
import type { Result, Values } from "./entries.ts";

export interface StoredTrial {
  readonly name: string;
  readonly host?: Values;
  /** True if `--sample` leaves it out. */
  readonly isBeyondSample?: boolean;
  run(): Result;
}

const SWARM_SEEDS = 100;
const SAMPLED_SEEDS = 10;
const TIMEOUT_MS = 1_200_000;

function coreTrials(checkout: string): StoredTrial[] {
  const library: typeof Library = createRequire(import.meta.url)(join(checkout, "dist/index.cjs"));
  const folder = join(checkout, "scenarios");
  const files = readdirSync(folder).filter((file) => file.endsWith(".yaml"));
  return files.sort().flatMap((file) => {
    const parsed = library.parseScenarioFile(readFileSync(join(folder, file), "utf8"), file);
    const length = file === "swarm.yaml" ? SWARM_SEEDS : 1;
    return Array.from({ length }, (_, index) => String(index + 1)).map((seed) => ({
      name: `${file.replace(".yaml", "")}:${seed}`,
      isBeyondSample: Number(seed) > SAMPLED_SEEDS,
      run: () => ({
        ...library.runTrial({ scenario: library.resolveScenario(parsed, seed), seed }),
      }),
    }));
  });
}

function versionOf(command: string, flag: string, pattern: RegExp): string {
  const { stdout } = spawnSync(command, [flag], { encoding: "utf8" });
  return pattern.exec(stdout ?? "")?.[0] ?? "none";
}

/** A process in virtual time is scheduled by its system calls, which depend on its binaries. */
function nativeHost(): Values {
  return {
    platform: `${process.platform}-${process.arch}`,
    libc: versionOf("getconf", "GNU_LIBC_VERSION", /.+/),
  };
}

function javaHost(): Values {
  const home = process.env["JAVA_HOME"];
  const java = home ? join(home, "bin/java") : "java";
  return { ...nativeHost(), jdk: versionOf(java, "--version", /(?<=\(build )[^)]+/) };
}

/** Runs the command on a copy of the examples, because it builds them and writes failure files. */
function runCommand(checkout: string, line: string): Result {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "trial-fingerprints-")));
  try {
    for (const example of ["clients", "java", "orders", "postgres"]) {
      const filter = (path: string): boolean => !path.endsWith("/target");
      cpSync(join(checkout, "examples", example), join(cwd, example), { recursive: true, filter });
    }
    cpSync(join(import.meta.dirname, "native-command.yaml"), join(cwd, "native-command.yaml"));
    symlinkSync(join(checkout, "node_modules"), join(cwd, "node_modules"));
    const args = [
      join(checkout, "bin/trial.js"),
      "run",
      ...line.split(" "),
      "--seed",
      "1",
      "--json",
    ];
    const { status, stdout, stderr, error } = spawnSync(process.execPath, args, {
      cwd,
      encoding: "utf8",
      timeout: TIMEOUT_MS,
    });
    if (status === null || status > 2) throw error ?? new Error(`exit code ${status}: ${stderr}`);
    // These two fields hold the elapsed real time and the commit.
    return { ...JSON.parse(stdout), wallMs: undefined, tool: undefined };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

function serviceTrials(checkout: string): StoredTrial[] {
  return [
    {
      name: "node-application",
      run: () => runCommand(checkout, "orders/commits-first.yaml"),
    },
    {
      name: "jvm-application",
      host: javaHost(),
      run: () => runCommand(checkout, "java/fixed.yaml --set duration=5s"),
    },
    {
      name: "native-command",
      host: { ...nativeHost(), bash: versionOf("bash", "--version", /\d[\d.]+/) },
      run: () => runCommand(checkout, "native-command.yaml"),
    },
    {
      name: "client-library",
      host: javaHost(),
      run: () => runCommand(checkout, "clients/records.yaml --clients java --set duration=5s"),
    },
    {
      name: "real-database",
      host: { ...nativeHost(), postgres: versionOf("postgres", "--version", /\d[\d.]+/) },
      run: () => runCommand(checkout, "postgres/lost-update.yaml --set duration=5s"),
    },
  ];
}

function realKafkaTrials(checkout: string): StoredTrial[] {
  // A cold start does not depend on a warm image, or on whether this host can restore one.
  const line =
    "leader-crash --real --kafka 4.4 --cold --set duration=12s --set cluster.controllers=1";
  return [{ name: "leader-crash", host: javaHost(), run: () => runCommand(checkout, line) }];
}

export const SUBJECTS: ReadonlyMap<string, (checkout: string) => StoredTrial[]> = new Map([
  ["core", coreTrials],
  ["services", serviceTrials],
  ["real-kafka", realKafkaTrials],
]);
