/**
 * Accounts for every resource and service. One that no reader has read is unknown, unless it says nothing
 * about Kafka or is of a kind that cannot change a broker or a topic.
 */
import { anyOf } from "../../../src/scenario/settings/names/patterns.ts";
import { distinctBy } from "../../../src/util/group-by.ts";
import type { AccountedPart, FileContents } from "../contents.ts";
import type { Entry } from "../text/properties.ts";
import type { Leaf } from "../text/tree.ts";
import type { Unknown } from "../unknown.ts";

const ABOUT_KAFKA = /kafka|msk|zookeeper|strimzi|redpanda|topic|\brpk\b|julie|jikkou/i;

/** Networks, permissions, monitoring, chaos experiments, and Kafka's neighbors. */
const HARMLESS = {
  terraform: anyOf(
    String.raw`(^|[_/-])(acls?|iam|user|role|policy|kms|key|secrets?)($|[_/-])
    (^|[_/-])(secretsmanager|ssm|acm\w*|certificate|account|dns|lb|endpoint|namespace)($|[_/-])
    (^|[_/-])(vpc|subnet|security.group|route\w*|gateway|eip|network|firewall)($|[_/-])
    (^|[_/-])(cloudwatch|s3|sns|pubsub|glue|lambda|firehose)($|[_/-])
    (^|[_/-])(appautoscaling|schema|quota|\w*connect\w*)($|[_/-])
    ^(random|time|tls|datadog|grafana)_ _(environment|integration|service|service_v1)$`,
  ),
  kubernetes: anyOf(
    String.raw`^(Service\w*|Endpoint\w*|Ingress\w*|\w*Route|Gateway)$
    ^(VirtualService|DestinationRule|NetworkPolicy|Prometheus\w*|Grafana\w*)$
    ^(Namespace|\w*Role(Binding|binding)?|Certificate|\w*Issuer|\w+Secret)$
    ^(CustomResourceDefinition|Kustomization)$
    ^(PersistentVolume\w*|StorageClass|PodDisruptionBudget|\w+Monitor|\w+Repository)$
    ^(Subscription|OperatorGroup|ScaledObject|TriggerAuthentication)$
    ^(\w+Chaos|Chaos\w+)$
    ^(Connect\w*|Schema\w*|KsqlDB|ControlCenter)$
    ^Kafka(User|Connect\w*|Bridge|MirrorMaker2?|Rebalance|Access|Rest\w*|Source|Sink)$`,
  ),
  image: anyOf(
    String.raw`[-_]ui\b exporter connect registry rest manager console kafdrop akhq ksql control-center operator
    magic monitor minion eagle kafka-map kafkacat kcat navigator flink spark`,
  ),
};

interface Part {
  readonly name: string;
  readonly line: number;
  readonly isRead: boolean;
  /** Its resource type or image. */
  readonly kind: string;
  /** Returns what it does, without its labels. */
  describe(): string;
  values(): readonly Entry[];
}

/** Describes a Kubernetes resource or a Helm release without its labels. An operator has no brokers. */
export function describeResource(leaves: readonly Leaf[]): string {
  return leaves
    .filter(
      ({ name, value }) => !/metadata|namespace/i.test(name) && !/^\S*operator\S*$/.test(value),
    )
    .map(({ key, value }) => `${key} ${value}`)
    .join(" ");
}

export function refersToKafka(description: string): boolean {
  return ABOUT_KAFKA.test(description);
}

export function account(
  family: keyof typeof HARMLESS,
  { name, line, isRead, kind, describe, values }: Part,
  contents: FileContents,
): void {
  const isIrrelevant = (): boolean =>
    HARMLESS[family].test(kind) || !refersToKafka(`${kind} ${describe()}`);
  const status = isRead ? "read" : isIrrelevant() ? "irrelevant" : "unknown";
  contents.parts.push({ name, line, status, values: status === "irrelevant" ? values() : [] });
}

function distinctParts({ parts }: FileContents): FileContents["parts"] {
  return distinctBy(parts, ({ name, line, status }) => `${name} ${line} ${status}`);
}

/** Whatever its kind, a part is not irrelevant if it has a setting on one of the `unread` lines. */
export function accountedParts(contents: FileContents, unread: readonly number[]): AccountedPart[] {
  return distinctParts(contents).map(({ name, status, line, values = [] }) => ({
    name,
    status: values.some((value) => unread.includes(value.line)) ? "unknown" : status,
    ...contents.locate(line),
  }));
}

/** Warns about each unknown part that has no note yet. Only a mention of Kafka speaks against such a part. */
export function closeAccount(contents: FileContents): void {
  const noted = new Set(contents.notes.map(({ unknown }) => `${unknown?.from} ${unknown?.line}`));
  for (const { name, status, line } of distinctParts(contents)) {
    const place = contents.locate(line);
    if (status === "unknown" && !noted.has(`${place.file} ${place.line}`)) {
      const { unknown, text } = referenceTo(name, place.file);
      contents.unknown(unknown, line, text);
    }
  }
}

/** Returns what an unread part that refers to Kafka leaves open, and the warning's text. */
export function referenceTo(name: string, file: string): { unknown: Unknown; text: string } {
  const remedy = `audit the running cluster, or a copy of ${file} without the unread parts`;
  const unknown: Unknown = /topic/i.test(name)
    ? { keys: ["topics"] }
    : { keys: [], onlyAdds: true, onlyRefers: true, remedy };
  return { unknown, text: `${name} refers to Kafka, but is not read` };
}
