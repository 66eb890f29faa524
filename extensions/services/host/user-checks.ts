/** Runs a scenario's `checks:`, the user's modules that inspect the records at the end of a trial. */
import type { CustomCheck, Finding } from "../../../src/checks/finding.ts";
import { nameOfModule } from "../../../src/scenario/applications/apps-schema.ts";
import { SECOND, type SimNode, type World } from "../../../src/sim/index.ts";
import type { HttpSeen } from "../../../src/trial/applications/records.ts";
import { messageShape } from "../../../src/util/message-shape.ts";
import type { Role } from "./application-machine.ts";
import type { ApplicationRuntime } from "./application-runtime.ts";
import type { RecordsByTopic } from "./topic-records.ts";

interface Parts {
  readonly world: World;
  readonly runtime: ApplicationRuntime;
  readonly addMachine: (name: string, role: Role) => SimNode;
  readonly report: (finding: Finding) => void;
  readonly unknown: (why: string) => void;
}

interface Check {
  readonly node: SimNode;
  readonly fail: (observed: string) => void;
}

/** Matches errors that indicate a bug in a check, as opposed to a deliberate failure. */
const CRASH = /^(Type|Reference|Syntax|Range)Error\b|ENOENT|ERR_/;
const TIME_LIMIT = 60 * SECOND;

export class UserChecks {
  readonly #parts: Parts;
  readonly #checks: readonly Check[];
  /** The checks' arguments, as JSON. */
  #input = "[{}]";
  #topics: readonly string[] = [];

  constructor(modules: readonly string[], parts: Parts) {
    this.#parts = parts;
    this.#checks = modules.map((module, i) => this.#add(module, `check${i + 1}`));
  }

  get nodes(): readonly SimNode[] {
    return this.#checks.map(({ node }) => node);
  }

  run(records: RecordsByTopic, http: HttpSeen, isStopped: () => boolean): void {
    const { world } = this.#parts;
    if (this.#checks.length === 0 || isStopped()) return;
    this.#input = JSON.stringify([Object.fromEntries(records), http]);
    this.#topics = [...records.keys()];
    for (const { node } of this.#checks) world.start(node);
    const done = () => isStopped() || this.#checks.every(({ node }) => !node.running);
    world.runUntilCondition(done, world.now + TIME_LIMIT);
    for (const { node, fail } of this.#checks) {
      if (!isStopped() && node.running) fail("the check did not finish");
    }
  }

  #add(module: string, machine: string): Check {
    const { world, addMachine, report, unknown } = this.#parts;
    const check = nameOfModule(module) as CustomCheck;
    const description = this.#parts.runtime.sentence(module) ?? `The check ${check} passes`;
    const fail = (observed: string): void => {
      const detail = messageShape(observed);
      report({ check, at: world.now, description, observed, detail, isCustom: true });
    };
    let hasReported = false;
    const node = addMachine(machine, {
      module,
      env: {},
      args: [],
      input: () => this.#input,
      asserted: (observed) => {
        hasReported = true;
        fail(observed);
      },
      exit: (_code, reason) => {
        if (reason === null || hasReported) return;
        if (!CRASH.test(reason)) return fail(reason.replace(/^Error: /, ""));
        // The usual cause is the name of a topic that does not exist.
        const topics = reason.startsWith("TypeError")
          ? ` (the topics are: ${this.#topics.join(", ") || "none"})`
          : "";
        unknown(`${module} crashed: ${reason}${topics}`);
      },
    });
    return { node, fail };
  }
}
