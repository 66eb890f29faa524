/** A scenario that is being inferred from a project, and its text. */
import { basename } from "node:path";
import { Document, isCollection, visit } from "yaml";
import { nameOfModule } from "../scenario/apps-schema.ts";
import type { EffectRules } from "../scenario/effects-schema.ts";
import type { Environment } from "./compose.ts";
import type { Json } from "./project-files.ts";

export interface DraftApplication {
  readonly name: string;
  readonly module: string;
  readonly env?: Environment;
  load?: true;
}

/** Collections that are shorter than this as JSON go on one line. */
const SHORT = 90;

export class Draft {
  readonly #root: string;
  readonly apps: DraftApplication[] = [];
  readonly services: Json[] = [];
  readonly topics: { readonly name: string; readonly partitions?: number }[] = [];
  requests: readonly Json[] = [];
  producers: readonly Json[] = [];
  schemaRegistry: number | undefined;
  effects: EffectRules | undefined;
  /** What could not be inferred. The scenario is inconclusive while there is any. */
  readonly missing: string[] = [];
  /** What was inferred and from where, as a label and a sentence. */
  readonly summary: [string, string][] = [];

  constructor(root: string) {
    this.#root = root;
  }

  get value(): Json {
    const { apps, services, topics, requests, producers, schemaRegistry, effects, missing } = this;
    const nonEmpty = <T>(list: readonly T[]): readonly T[] | undefined =>
      list.length === 0 ? undefined : list;
    const isComplete = missing.length === 0;
    const value = {
      name: nameOfModule(this.#root),
      description: `Runs ${basename(this.#root)} unmodified while its processes are killed, paused and partitioned`,
      missing: nonEmpty(missing),
      duration: isComplete ? "30s" : "5s",
      topics,
      services: nonEmpty(services),
      apps,
      producers: nonEmpty(producers),
      http:
        requests.length > 0 || schemaRegistry !== undefined
          ? { requests: nonEmpty(requests), schemaRegistry }
          : undefined,
      effects,
      nemesis: isComplete
        ? { kinds: ["kill", "pause", "partition"], clients: "only", after: "4s" }
        : undefined,
    };
    return JSON.parse(JSON.stringify(value));
  }

  /** The summary becomes the leading comment. */
  get text(): string {
    const document = new Document(this.value);
    visit(document, (_key, node) => {
      if (isCollection(node) && JSON.stringify(node).length < SHORT) node.flow = true;
    });
    const lines = this.summary.map(
      ([label, sentence]) => `#   ${label.padEnd(12)} ${sentence.replace(/\s+/g, " ")}\n`,
    );
    return `# Inferred from the project's files, and from runs without faults:\n${lines.join("")}${document.toString({ lineWidth: 0 })}`;
  }
}
