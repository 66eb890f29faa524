/**
 * The test projects. A test's folder decides whether it belongs to the core, and its name says whether it is
 * slow. Each file belongs to the first project that matches it. `npm test` runs `core`.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { normalizePath } from "vite";
import { defineConfig, type Plugin } from "vitest/config";
import { CORE_FOLDERS, SOURCE_FOLDERS } from "./scripts/subjects.ts";
import "./bin/v8-flags.js";
import { withSharedShapes } from "./scripts/shared-shapes.mjs";

const CORE = `{${CORE_FOLDERS.join(",")}}`;

/** Vite names modules with forward slashes on every platform. */
const SOURCES = SOURCE_FOLDERS.map((name) => normalizePath(join(import.meta.dirname, name, "/")));
const isSource = (id: string): boolean => SOURCES.some((folder) => id.startsWith(folder));

const PROJECTS = {
  // Slow tests that need a process each. They change the environment, replace globals, or collect garbage so
  // often that what earlier files have left on the heap would slow them down.
  isolated: "{src,extensions,lab}/**/*.{isolated,browser}.test.ts",
  "core-slow": `${CORE}/**/*.slow.test.ts`,
  core: `${CORE}/**/*.test.ts`,
  // The extensions, and whatever joins them to the core.
  product: "{src,extensions,entries,lab,examples,tidy}/**/*.test.ts",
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
    if (!isSource(id) || !/(?<!\.test)\.ts$/.test(id)) return null;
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
    if (!isSource(id) || !id.endsWith(".ts")) return null;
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
    replacement: join(import.meta.dirname, "entries", `${key.slice(2) || "index"}.ts`),
  }));

/** The core's tests get the same exports without the extensions. */
const coreAlias = [
  {
    find: /^kafka-trial(\/fast-check)?$/,
    replacement: join(import.meta.dirname, "src/api$1/index.ts"),
  },
];

export default defineConfig({
  test: {
    projects: Object.entries(PROJECTS).map(([name, pattern], index) => ({
      resolve: { alias: name.startsWith("core") ? coreAlias : alias },
      plugins: [sharedShapes, plainExports],
      test: {
        name,
        include: [pattern],
        exclude: ["**/node_modules/**", ...Object.values(PROJECTS).slice(0, index)],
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
        // A page can take longer than the default second to run its trial there.
        expect: { poll: { timeout: 30_000 } },
      },
    })),
    // The default leaves one core idle, which is half of a small machine.
    maxWorkers: "100%",
  },
});
