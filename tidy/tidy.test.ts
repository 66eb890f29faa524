/**
 * The walls and manners of the code, checked as a test: layers, cycles, determinism of the core,
 * sizes. Each rule names the replacement. Types and formatting are checked by tsc and biome.
 */
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { parseSync } from "vite";
import { describe, expect, it } from "vitest";
import { functionsOf, type MeasuredFunction, TOO_LONG } from "./functions.ts";

const ROOT = resolve(import.meta.dirname, "..");
const SRC = join(ROOT, "src");

interface Source {
  /** Path from the root, with slashes. */
  readonly path: string;
  readonly text: string;
  readonly isTest: boolean;
  readonly imports: readonly { readonly target: string; readonly typeOnly: boolean }[];
  readonly functions: readonly MeasuredFunction[];
}

function sources(folder: string): Source[] {
  const found: Source[] = [];
  for (const entry of readdirSync(folder, { withFileTypes: true, recursive: true })) {
    if (!entry.isFile() || !/\.tsx?$/.test(entry.name) || entry.name.endsWith(".d.ts")) continue;
    const file = join(entry.parentPath, entry.name);
    const text = readFileSync(file, "utf8");
    const path = relative(ROOT, file);
    const isTest = path.endsWith(".test.ts") || path.includes("/testing/");
    const { module, program } = parseSync(file, text);
    const functions = isTest ? [] : functionsOf(program, text);
    found.push({ path, text, isTest, imports: importsOf(file, text, module), functions });
  }
  return found.sort((a, b) => (a.path < b.path ? -1 : 1));
}

function importsOf(
  file: string,
  text: string,
  { staticImports, staticExports }: ReturnType<typeof parseSync>["module"],
): Source["imports"] {
  const at = (name: string) =>
    name.startsWith(".") ? relative(ROOT, resolve(dirname(file), name)) : name;
  const imports = staticImports.map(({ moduleRequest, entries }) => ({
    target: at(moduleRequest.value),
    typeOnly: entries.length > 0 && entries.every(({ isType }) => isType),
  }));
  for (const { entries } of staticExports) {
    const [first] = entries;
    if (!first?.moduleRequest) continue;
    const typeOnly = entries.every(({ isType }) => isType);
    imports.push({ target: at(first.moduleRequest.value), typeOnly });
  }
  for (const [, name] of text.matchAll(/\bimport\("(\.[^"]+)"\)/g)) {
    imports.push({ target: at(name as string), typeOnly: false });
  }
  return imports;
}

const ALL = [...sources(SRC), ...sources(join(ROOT, "lab"))];
const PRODUCT = ALL.filter(({ path, isTest }) => path.startsWith("src/") && !isTest);

/** The layers, lowest first. A folder imports only from itself and from lower layers. */
const FLOORS: readonly (readonly string[])[] = [
  ["src/sim", "src/util"],
  ["src/protocol"],
  ["src/model"],
  ["src/observe"],
  ["src/workloads", "src/faults", "src/checks"],
  ["src/scenario"],
  ["src/cluster"],
  ["src/apps"],
  ["src/trial", "src/real-kafka"],
  ["src/campaign", "src/stories"],
  ["src/ui", "src/serve", "src/validate"],
  ["src/cli"],
  // Benchmarks and compatibility tests. Nothing imports them.
  ["lab"],
];

/** The rooms of the model, and what each may know of it besides itself. */
const MODEL: { readonly [room: string]: readonly string[] } = {
  "src/model/protocol": [],
  "src/model/zookeeper": ["src/model/decisions.ts"],
  "src/model/clients": ["src/model/protocol", "src/model/decisions.ts"],
  "src/model/kafka": ["src/model/protocol", "src/model/zookeeper", "src/model/decisions.ts"],
};

const within = (path: string, folder: string) => path === folder || path.startsWith(`${folder}/`);
const floorOf = (path: string) =>
  FLOORS.findIndex((floor) => floor.some((folder) => within(path, folder)));

const CORE =
  /^(src\/(sim|util|protocol|model|observe|faults|workloads|checks|scenario|cluster|apps\/host|trial|validate\/model-checker))\//;

describe("layers", () => {
  it("imports only from floors below", () => {
    const wrong: string[] = [];
    for (const { path, imports } of PRODUCT) {
      const floor = floorOf(path);
      if (floor < 0) continue;
      const own = (FLOORS[floor] as readonly string[]).find((folder) => within(path, folder));
      for (const { target } of imports) {
        const other = floorOf(target);
        if (other < floor || within(target, own as string)) continue;
        wrong.push(`${path} imports ${target}`);
      }
    }
    expect(wrong).toEqual([]);
  });

  it("keeps the rooms of the model apart", () => {
    const wrong: string[] = [];
    for (const { path, imports } of PRODUCT) {
      const room = Object.keys(MODEL).find((one) => within(path, one));
      if (room === undefined) continue;
      const known = [room, ...(MODEL[room] as readonly string[])];
      for (const { target } of imports) {
        if (!within(target, "src/model") || known.some((one) => within(target, one))) continue;
        wrong.push(`${path} imports ${target}`);
      }
    }
    expect(wrong).toEqual([]);
  });

  it("lets checks and faults know the model by its types only", () => {
    const wrong: string[] = [];
    for (const source of PRODUCT) {
      if (!source.path.startsWith("src/checks/")) continue;
      for (const { target, typeOnly } of source.imports) {
        const behaviour = target.startsWith("src/model/") && !typeOnly;
        // Zxid arithmetic and constants of the data format are vocabulary, not behaviour.
        const vocabulary = target === "src/model/zookeeper/txn.ts";
        // Which check catches a variant is known to the variant; the catalogue lists it.
        if (source.path === "src/checks/catalogue.ts" && within(target, "src/model/variants"))
          continue;
        if (behaviour && !vocabulary) wrong.push(`${source.path} imports ${target}`);
      }
    }
    expect(wrong).toEqual([]);
  });

  it("keeps Kafka's brokers away from ZooKeeper's servers", () => {
    const known = ["client-api.ts", "client.ts", "txn.ts", "config.ts"].map(
      (name) => `src/model/zookeeper/${name}`,
    );
    const wrong = PRODUCT.filter(({ path }) => path.startsWith("src/model/kafka/")).flatMap(
      ({ path, imports }) =>
        imports
          .filter(({ target }) => target.startsWith("src/model/zookeeper/"))
          .filter(({ target }) => !known.includes(target))
          .map(({ target }) => `${path} imports ${target}`),
    );
    expect(wrong).toEqual([]);
  });

  it("reads the JSON of znodes in Kafka's model and in the view only", () => {
    const codec = "src/model/kafka/zookeeper/znodes.ts";
    const field =
      /\b(leader_epoch|controller_epoch|brokerid|topic_id|(adding|removing)_replicas)\b/;
    // What src/stories/real reads belongs to a real Kafka, of which there is no view.
    const wrong = PRODUCT.filter(
      ({ path }) =>
        !/^src\/(model\/kafka|observe|stories\/real|validate\/differential)\//.test(path),
    )
      .filter(
        ({ text, imports }) =>
          imports.some(({ target, typeOnly }) => target === codec && !typeOnly) ||
          field.test(stripComments(text)),
      )
      .map(({ path }) => `${path}: ask src/observe/state/cluster-view.ts`);
    expect(wrong).toEqual([]);
  });

  it("has no cycles", () => {
    const graph = new Map(PRODUCT.map(({ path, imports }) => [path, imports.map((i) => i.target)]));
    const state = new Map<string, "open" | "done">();
    const cycles: string[] = [];
    const visit = (path: string, trail: readonly string[]) => {
      if (state.get(path) === "done") return;
      if (state.get(path) === "open") {
        cycles.push([...trail.slice(trail.indexOf(path)), path].join(" -> "));
        return;
      }
      state.set(path, "open");
      for (const next of graph.get(path) ?? []) if (graph.has(next)) visit(next, [...trail, path]);
      state.set(path, "done");
    };
    for (const path of graph.keys()) visit(path, []);
    expect(cycles).toEqual([]);
  });

  it("has no dead files", () => {
    const entries = [
      "src/index.ts",
      "src/testing.ts",
      "src/cli/main.ts",
      "src/campaign/worker.ts",
      "src/ui/report/page/main.tsx",
      "src/ui/report/page/simulator.ts",
      "src/ui/playground/page/main.tsx",
      "src/ui/playground/engine/worker.ts",
    ];
    const imported = new Set(ALL.flatMap(({ imports }) => imports.map(({ target }) => target)));
    const outside = ["properties", "scenarios", "tidy"].flatMap((folder) => {
      try {
        return sources(join(ROOT, folder));
      } catch {
        return [];
      }
    });
    for (const { imports } of outside) for (const { target } of imports) imported.add(target);
    const dead = PRODUCT.map(({ path }) => path).filter(
      (path) => !imported.has(path) && !entries.includes(path),
    );
    expect(dead).toEqual([]);
  });
});

describe("the pages", () => {
  it("are the only places that know a browser", () => {
    const wrong = PRODUCT.filter(
      ({ path }) => !/^src\/ui\/(shared|(report|playground)\/page)\//.test(path),
    )
      .filter(({ text }) =>
        /\bdocument\.(get|create|query|body)|\bnavigator\.|\bHTML\w*Element\b/.test(text),
      )
      .map(({ path }) => path);
    expect(wrong).toEqual([]);
  });

  it("know no Node, and neither does what they run", () => {
    const wrong = PRODUCT.filter(({ path }) =>
      /^src\/ui\/(shared|playground|report\/(page|recording))\//.test(path),
    )
      .filter(({ imports }) => imports.some(({ target }) => target.startsWith("node:")))
      .map(({ path }) => path);
    expect(wrong).toEqual([]);
  });
});

describe("the deterministic core", () => {
  const banned: readonly (readonly [RegExp, string])[] = [
    [/\bDate\b(?!"|`)/, "ctx.now() or ctx.wallMillis()"],
    [/\bMath\.random\b/, "a named random stream"],
    [/\bMath\.(log|log2|log10|exp|pow|sin|cos|tan|cbrt|hypot)\b/, "an integer table"],
    [/\*\*(?!\/|\*)/, "multiplication: powers may differ between engines"],
    [/\b(setTimeout|setInterval|setImmediate|queueMicrotask)\b/, "ctx.timer or ctx.after"],
    [/\b(async|await)\b/, "a flow"],
    [/\bPromise\b/, "Completion"],
    [/\bprocess\.(env|argv|exit|nextTick|hrtime|cwd)\b/, "options"],
    [/\bperformance\b\./, "ctx.now()"],
    [/\bcrypto\b\./, "a named random stream"],
    [/\bglobalThis\b/, "an explicit parameter"],
    [/\bconsole\b\./, "observations"],
    [/\bIntl\b|\blocaleCompare\b|\btoLocale/, "comparison of code units"],
    [/\bWeakRef\b|\bFinalizationRegistry\b/, "explicit lifetime"],
    [/\bfor \((const|let) \w+ in\b/, "Object.keys, or a Map"],
    [/\bstructuredClone\b/, "immutable values"],
  ];

  it("uses nothing ambient", () => {
    const wrong: string[] = [];
    for (const { path, text, imports } of PRODUCT) {
      if (!CORE.test(path)) continue;
      for (const { target } of imports) {
        if (target.startsWith("node:")) wrong.push(`${path} imports ${target}: core has no Node`);
      }
      stripComments(text)
        .split("\n")
        .forEach((line, i) => {
          for (const [pattern, instead] of banned) {
            if (pattern.test(line)) wrong.push(`${path}:${i + 1} use ${instead}: ${line.trim()}`);
          }
        });
    }
    expect(wrong).toEqual([]);
  });

  it("imports seedrandom in one place only, one algorithm of it", () => {
    const users = PRODUCT.filter(({ imports }) =>
      imports.some(({ target }) => target.startsWith("seedrandom")),
    ).map(({ path }) => path);
    expect(users).toEqual(["src/sim/random.ts"]);
  });
});

describe("manners", () => {
  it("opens each file with what it is", () => {
    const wrong = PRODUCT.filter(({ text }) => !/^\/(\*\*|\/)/.test(text)).map(({ path }) => path);
    expect(wrong).toEqual([]);
  });

  it("keeps files below 600 lines", () => {
    const wrong = PRODUCT.map(({ path, text }) => ({ path, lines: text.split("\n").length - 1 }))
      .filter(({ lines }) => lines > 600)
      .map(({ path, lines }) => `${path}: ${lines} lines`);
    expect(wrong).toEqual([]);
  });

  it("keeps functions to 70 lines, but for JSX and tables", () => {
    const tables = ["src/scenario/scenario-schema.ts build"];
    const long = PRODUCT.filter(({ path }) => path.endsWith(".ts")).flatMap(({ path, functions }) =>
      functions.filter(({ lines }) => lines > 70).map(({ name }) => `${path} ${name}`),
    );
    const known = [...tables, ...TOO_LONG];
    expect(long.filter((one) => !known.includes(one))).toEqual([]);
    // What has become short leaves the list.
    expect(known.filter((one) => !long.includes(one))).toEqual([]);
  });

  it("keeps lines within 110 columns, but for long strings (code is formatted to 100)", () => {
    const wrong: string[] = [];
    for (const { path, text } of PRODUCT) {
      text.split("\n").forEach((line, i) => {
        if (line.length > 110 && !/["'`]/.test(line)) wrong.push(`${path}:${i + 1}`);
      });
    }
    expect(wrong).toEqual([]);
  });

  it("cites rules and sources, not chapters of documents that are not here", () => {
    const cites = /\bCHECKS §|KAFKA\.md|[[(]§\d|\bApp\. [A-Z]\b/;
    const wrong = ALL.filter(({ text }) => cites.test(text)).map(({ path }) => path);
    expect(wrong).toEqual([]);
  });

  it("leaves nothing open", () => {
    const word = new RegExp(["TO" + "DO", "FIX" + "ME", "X" + "XX", "HA" + "CK"].join("|"));
    const wrong = ALL.filter(({ text }) => word.test(text)).map(({ path }) => path);
    expect(wrong).toEqual([]);
  });
});

/** Comments and string contents out, lines kept: the rules are about code. */
function stripComments(text: string): string {
  const blank = (match: string) => match.replace(/[^\n]/g, " ");
  return text
    .replace(/\/\*[\s\S]*?\*\//g, blank)
    .replace(/\/\/.*$/gm, blank)
    .replace(/"(?:[^"\\\n]|\\.)*"/g, '""')
    .replace(/`(?:[^`\\$]|\\.)*`/g, "``");
}
