/** The compiler rejects wiring that would silently do nothing. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { CLAUSES } from "../src/checks/clauses.ts";
import { CLAIMS } from "../src/validate/claims/catalogue.ts";

const ROOT = join(import.meta.dirname, "..");

/** Compiles one statement per line, and returns the statements that have errors. */
function rejected(statements, declarations) {
  const folder = mkdtempSync(join(ROOT, "node_modules/.wiring-"));
  try {
    const header = [
      'import type { Guarantee } from "../../src/checks/catalogue-entry.ts";',
      'import type { WaiverRow } from "../../src/checks/waivers/table.ts";',
      'import type { Observers } from "../../src/sim/index.ts";',
      'type Row = Pick<WaiverRow, "clause" | "waives">;',
      "declare const observers: Observers;",
    ];
    writeFileSync(join(folder, "wiring.mts"), [header.join(" "), ...statements].join("\n"));
    const files = ["wiring.mts", ...declarations.map((path) => `../../src/${path}`)];
    const config = { extends: "../../tsconfig.base.json", compilerOptions: { types: [] }, files };
    writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(config));
    const compiler = join(ROOT, "node_modules/typescript/bin/tsc");
    const { stdout } = spawnSync(process.execPath, [compiler, "-p", "."], {
      cwd: folder,
      encoding: "utf8",
    });
    const lines = [...stdout.matchAll(/^wiring\.mts\((\d+),/gm)].map(([, line]) => Number(line));
    return [...new Set(lines)].map((line) => statements[line - 2] ?? stdout);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

it("rejects a misspelled kind, field, check or clause, and accepts the correct ones", () => {
  const correct = [
    'observers.on("BrokerStarting", ({ broker }) => broker + 1);',
    'observers.onStep("WriteAdmitted", ({ acks }) => acks + 1);',
    '({ clause: "C-8", waives: ["LogMatching", "lost-write"] }) satisfies Row;',
    '["K-1"] satisfies Guarantee["clauses"];',
  ];
  const wrong = [
    'observers.on("BrokerStartng", () => {});',
    'observers.on<{ kind: "BrokerStartng" }>("BrokerStartng", () => {});',
    'observers.on("BrokerStarting", ({ acks }) => acks);',
    'observers.on("WriteAdmitted", () => {});',
    'observers.onStep("WriteAdmited", () => {});',
    '({ clause: "C-8", waives: ["NoSuchCheck"] }) satisfies Row;',
    '({ clause: "C-800", waives: ["LogMatching"] }) satisfies Row;',
    '["K-100"] satisfies Guarantee["clauses"];',
  ];
  expect(rejected([...correct, ...wrong], ["sim/seedrandom.d.ts", "trial/observers.d.ts"])).toEqual(
    wrong,
  );
});

it("lets a user's program, which lacks the registration, subscribe to its own kinds", () => {
  const statements = [
    'observers.on("OrderPlaced", ({ kind }) => kind);',
    'observers.on("OrderPlaced", (o: { kind: "OrderPlaced"; id: number }) => o.id);',
    'observers.on<{ kind: "OrderPlaced"; id: number }>("OrderPlaced", ({ id }) => id);',
    "observers.on(String(1), () => {});",
  ];
  const wrong = "observers.on(1, () => {});";
  expect(rejected([...statements, wrong], ["sim/seedrandom.d.ts"])).toEqual([wrong]);
});

it("lists the clause of every claim and exhibit", () => {
  const stated = CLAIMS.flatMap(({ id, exhibits }) => [
    id,
    ...exhibits.map(({ clause }) => clause),
  ]);
  expect(stated.filter((clause) => !CLAUSES.includes(clause))).toEqual([]);
});
