/** docs/reference/observations.md and the sentences of `trial list observations`, generated from the types. */
import { join } from "node:path";
import { MISSING_OBSERVATIONS } from "../../extensions/real-kafka/missing-observations.ts";
import { modeNeededBy } from "../../src/trial/observation-kinds.ts";
import { type Module, moduleAt, type Node } from "./declarations.ts";
import { memberText } from "./exports.ts";
import * as md from "./markdown.ts";
import { type Member, membersOf } from "./signatures.ts";

const ON_REAL_KAFKA = `Real Kafka and real ZooKeeper lack these observations: ${MISSING_OBSERVATIONS.map((kind) => md.code(kind)).join(", ")}.
They emit some others in fewer situations than the model. On real Kafka, \`PartitionLeaderElected\` is derived from each committed change of leader, and its
\`strategy\` from what became of the former leader. If a broker is killed during its controlled shutdown, the election may count as \`offline\`, and a preferred
election during a reassignment may count as \`reassigned\`. Only custom checks receive the derived observation.`;

const INTRODUCTION = `An *observation* is an event that a node emits when its state changes. [A custom check](properties.md) subscribes to one kind with
\`observers.on(KIND, listener)\`, and the listener receives the fields below. Use observations for a claim about what happens inside the cluster, and
\`result.history\` for a claim about what clients saw. Real client libraries emit only some of the clients' observations.

${ON_REAL_KAFKA}

The listener's second argument is the simulator's number for the node that emitted the observation, which is not a broker ID. Its third is the virtual time
in microseconds. A log end offset or a high watermark is the offset *after* the last record that it covers. A \`prefixHash\` is a digest of a log up to some
point, so two logs with the same hash have the same contents up to there.

These fields mean the same in every observation that does not describe them:`;

/** Any other field needs a doc comment. */
const COMMON_FIELDS: { readonly [name: string]: string } = {
  topic: "The name of the topic.",
  partition: "The index of the partition in `topic`.",
  producer: "The producer's client ID, such as `p1`.",
  consumer: "The consumer's client ID, such as `c1`.",
  group: "The group ID.",
  transactionalId: "The `transactional.id` of the producer.",
  server: "The ID of the ZooKeeper server that emits the observation.",
};

/** One member of a union, with everything that it inherits. */
interface Alternative {
  readonly comment: string;
  readonly members: readonly Member[];
}

function alternativesOf(node: Node, module: Module, comment: string): Alternative[] {
  const inner = (part: Node): Alternative[] => alternativesOf(part, module, "");
  const { name } = node.typeName ?? node.expression ?? {};
  if (name !== undefined) {
    const found = module.lookUp(name);
    return found ? alternativesOf(found.node, found.module, found.comment) : [];
  }
  if (node.typeAnnotation) return alternativesOf(node.typeAnnotation, module, comment);
  if (node.type === "TSUnionType") return (node.types ?? []).flatMap(inner);
  const bases = node.types ?? node.extends ?? [];
  const own = membersOf(node, module);
  const inherited = bases.flatMap((base) => inner(base).filter((one) => kindOf(one) === undefined));
  const alternatives = node.types
    ? bases.flatMap(inner).filter(kindOf)
    : [
        {
          comment: comment || module.commentOfAlternative(node) || (own[0]?.comment ?? ""),
          members: own,
        },
      ];
  return alternatives.map((one) => ({
    ...one,
    members: [...inherited.flatMap(({ members }) => members), ...one.members],
  }));
}

function kindOf({ members }: Alternative): string | undefined {
  return members.find(({ name }) => name === "kind")?.signature.split('"')[1];
}

function planeOf(kind: string): string {
  const mode = modeNeededBy(kind);
  return mode === null ? "" : ` It needs ${mode === "kraft" ? "KRaft" : "ZooKeeper"}.`;
}

export function observationsPage(root: string): md.Page & { readonly summaries: string } {
  const module = moduleAt(join(root, "src/trial/observation-kinds.ts"));
  const entries = alternativesOf(module.lookUp("KnownObservation")?.node as Node, module, "")
    .map((one) => ({
      kind: kindOf(one) ?? "",
      text:
        md.withoutCitations(one.comment.replace(/\s+/g, " ")) +
        (one.comment && planeOf(kindOf(one) ?? "")),
      fields: one.members.filter(({ name }) => name !== "kind"),
    }))
    .sort((a, b) => a.kind.localeCompare(b.kind, "en"));
  const summaries = entries.map(({ kind, text, fields }) => {
    const names = fields.map(({ name }) => name).join(", ");
    return [kind, `${text.replaceAll("`", "")}${names && ` Fields: ${names}.`}`];
  });
  const undescribedKinds = entries
    .filter(({ text }, i) => !text || entries.findIndex((other) => other.text === text) !== i)
    .map(({ kind }) => kind);
  const undescribedFields = entries.flatMap(({ kind, fields }) =>
    fields
      .filter(({ name, comment }) => comment === "" && !Object.hasOwn(COMMON_FIELDS, name))
      .map(({ name }) => `${kind}.${name}`),
  );
  return {
    text: md.pageText("Observations", [
      INTRODUCTION,
      md.bullets(Object.entries(COMMON_FIELDS).map(([name, text]) => `${md.code(name)}: ${text}`)),
      ...entries.flatMap(({ kind, text, fields }) => [
        `### ${md.code(kind)}`,
        text,
        md.bullets(fields.map(memberText)),
      ]),
    ]),
    undescribed: [...undescribedKinds, ...undescribedFields],
    summaries: `${JSON.stringify(Object.fromEntries(summaries), null, 2)}\n`,
  };
}
