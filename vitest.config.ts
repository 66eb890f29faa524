/**
 * The test projects, by cost. `npm test` runs `unit`, which needs only Node.
 * `npm run test:slow` runs the others. Every test file belongs to exactly one project: the first whose
 * patterns match it, with `unit` taking the rest.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { defineConfig, type Plugin } from "vitest/config";
import "./bin/v8-flags.js";
import { withSharedShapes } from "./scripts/shared-shapes.mjs";

const PROJECTS = {
  // Many trials each: the shipped scenarios, claims, mutation and differential tests, the model checker.
  validation: [
    "lab/{claims,regressions}/*.test.ts",
    "properties/!(immutable-offsets|no-lost-writes|order-per-key).property.test.ts",
    "properties/model/transactions.property.test.ts",
    "src/extensions/audit/relations.test.ts",
    "src/ui/report/agreement.test.ts",
    "scenarios/!(stories|engines).test.ts",
    "src/validate/**/*.test.ts",
    "src/**/*{chaos,variants,-scenarios}.test.ts",
    "src/trial/shrink/shrink.test.ts",
    "src/trial/{false-alarms,misconfigurations,status}.test.ts",
    "src/api/fast-check/trial-property.test.ts",
    "src/ui/playground/lessons/lessons.test.ts",
    // Tests of one module that take more than two CPU seconds, mostly for whole trials.
    "src/extensions/audit/{edits,trials,reading/forms}.test.ts",
    "src/checks/{checkers/checkers.property,waivers/premises}.test.ts",
    "src/model/kafka/{cluster,coordinator/coordinator}.test.ts",
    "src/faults/**/{injector,misses,nemesis,triggers}.test.ts",
    "src/scenario/focus/{finales,focus}.test.ts",
    "src/stories/script.test.ts",
    "src/trial/{admin,assertions,duties,kraft,late-sends,probes,reach-of-waivers,transaction-history}.test.ts",
    "src/trial/assemble/{streams,transfers}.test.ts",
    "src/trial/judge/{record-account,topic-incarnations}.test.ts",
    "src/trial/outcome/{outcome,questions}.test.ts",
    "src/trial/{confirm/confirm,replay/stored-settings,settle/recovery-checked,shrink/release}.test.ts",
    "src/ui/report/{page/group-timeline,recording/recorder}.test.ts",
  ],
  // Integration tests that change the environment or replace globals.
  isolated: [
    "src/cli/**/{compare,container,play,project,secrets,view}.test.ts",
    "src/extensions/services/{clients/clients,jvm/program}.test.ts",
    "src/extensions/runtime/jvm/image.test.ts",
    "src/api/test/expect-trial.test.ts",
    "src/extensions/real-kafka/install/{installation,keeper}.test.ts",
    "src/**/*.browser.test.ts",
  ],
  // Subprocesses, sockets, the built package, and external tools such as Java or Redis.
  integration: [
    "{examples,lab}/**/*.test.ts",
    "scenarios/engines.test.ts",
    "src/{cli,serve}/**/*.test.ts",
    "src/extensions/services/{clients,jvm,native,node,services}/**/*.test.ts",
    "src/extensions/runtime/**/*.test.ts",
    "src/campaign/{queue,runners,worker}.test.ts",
    "src/extensions/real-kafka/install/changed-classes.test.ts",
    "tidy/{docs,guides,package,serving,wiring}.test.ts",
  ],
  // The properties are here because every project imports and optimizes the simulator anew.
  unit: ["{src,properties,scenarios,tidy}/**/*.test.ts"],
};

/** An object of exports is a hash table, until V8 has seen it used as a prototype. */
const toFastProperties = `(exports) => {
  const heir = Object.create(exports);
  for (let i = 0; i < 1000; i++) heir.absent;
}`;

/** Tests get the bundle's workaround for a slow path in V8. */
const sharedShapes: Plugin = {
  name: "shared-shapes",
  enforce: "pre",
  transform(code, id) {
    if (!id.startsWith(join(import.meta.dirname, "src/")) || !/(?<!\.test)\.ts$/.test(id))
      return null;
    return { code: withSharedShapes(id, code), map: null };
  },
};

/**
 * Vitest reaches every export through a getter, which V8 does not optimize. No export of ours is ever
 * reassigned, so each module can replace its getters with values. That takes about 15% off a trial.
 */
const plainExports: Plugin = {
  name: "plain-exports",
  transform(code, id) {
    if (!id.startsWith(join(import.meta.dirname, "src/")) || !id.endsWith(".ts")) return null;
    // Within an import cycle, an export may have no value yet. It keeps its getter.
    const flatten = `for (const [name, value] of Object.entries(__vite_ssr_exports__))
      if (value !== undefined) Object.defineProperty(__vite_ssr_exports__, name, { value, writable: true });
      (${toFastProperties})(__vite_ssr_exports__);`;
    return { code: `${code}\n;${flatten}`, map: null };
  },
};

// Examples import the package by its name, as its users do.
const { exports } = JSON.parse(readFileSync(join(import.meta.dirname, "package.json"), "utf8"));
const alias = Object.keys(exports)
  .filter((key) => key !== "./package.json")
  .map((key) => ({
    find: new RegExp(`^kafka-trial${key.slice(1)}$`),
    replacement: join(import.meta.dirname, "src", `${key.slice(2) || "index"}.ts`),
  }));

export default defineConfig({
  test: {
    projects: Object.entries(PROJECTS).map(([name, include], index) => ({
      resolve: { alias },
      plugins: [sharedShapes, plainExports],
      test: {
        name,
        include,
        exclude: ["**/node_modules/**", ...Object.values(PROJECTS).slice(0, index).flat()],
        // Importing the simulator and letting V8 optimize it again takes longer than most files' tests.
        isolate: name === "isolated",
        // Processes, because threads would share one account of CPU time.
        pool: "forks",
        // The young generation of a campaign's workers (src/campaign/workers/runners.ts).
        execArgv: ["--max-semi-space-size=64"],
        setupFiles: [join(import.meta.dirname, "src/util/testing/setup.ts")],
        // Cache the compiled TypeScript between runs.
        experimental: { fsModuleCache: true },
        testTimeout: 300_000,
        // On a busy machine, a hook that bundles the program takes as long as a test.
        hookTimeout: 300_000,
      },
    })),
    // The default leaves one core idle, which is half of a small machine.
    maxWorkers: "100%",
  },
});
