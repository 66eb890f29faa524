/** Generates files in which something that cannot be evaluated decides one value. */
import fc from "fast-check";
import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import type { Guess } from "../../settings-files/system/guess.ts";
import { type Files, systemIn } from "./memory-disk.ts";

type Setting = readonly [name: string, value: string];

/** In these patterns, `@@` stands for what is wrapped, and `§` for a dollar sign. */
interface Language {
  readonly values: readonly string[];
  readonly statements: readonly string[];
}

const JINJA: Language = {
  values: ["{{ level }}", "{{ @@ if strict else other }}", "{% if strict %}@@{% endif %}"],
  statements: [
    "{% if strict %}\n@@\n{% endif %}",
    "{%- for x in xs %}\n@@\n{%- endfor %}",
    "{% if a %}\n{% else %}\n@@\n{% endif %}",
    "{% if a %}@@{% endif %}",
    "<% if @strict -%>\n@@\n<% end -%>",
    "{{ more }}",
  ],
};
const GO: Language = {
  values: ["{{ .Values.level }}", "{{ .Values.level | default @@ }}", "§{LEVEL}"],
  statements: [
    "{{- if .Values.strict }}\n@@\n{{- end }}",
    "{{ range .Values.xs }}\n@@\n{{ end }}",
    "{{ .Values.more }}",
  ],
};
const SHELL: Language = {
  values: ["§LEVEL", "§{LEVEL}", "§(cat /level)", "`level`"],
  statements: [
    'if [ -n "§STRICT" ]; then\n@@\nfi',
    "for x in §XS; do\n@@\ndone",
    "while read x; do\n@@\ndone",
    "case §STAGE in\nprod)\n@@\n;;\nesac",
    "[ -f /strict ] && @@",
    "probe || @@",
    "unused() {\n@@\n}",
    "function unused {\n@@\n}",
    "(( STRICT )) && @@",
    "! probe && @@",
  ],
};
const HCL_VALUES = [
  "var.level",
  "(var.strict ? @@ : 1)",
  "[for x in var.xs : @@][0]",
  "try(data.a.b.c, @@)",
  'lookup({ (var.key) = 1 }, "a", @@)',
];
const HCL: Language = {
  values: HCL_VALUES,
  statements: ["count = var.strict ? 1 : 0\n@@", "for_each = var.xs\n@@"],
};
const HCL_TEXT: Language = {
  values: HCL_VALUES.map((value) => `§{${value}}`),
  statements: [
    "%{ if var.strict }\n@@\n%{ endif }",
    "%{ for x in var.xs ~}\n@@\n%{ endfor ~}",
    "§{var.more}",
  ],
};
const VARIABLES: Language = {
  values: ["§{LEVEL}", "§{LEVEL:-§{OTHER}}"],
  statements: JINJA.statements.slice(0, 3),
};
const SPRING: Language = {
  values: ["§{LEVEL}"],
  statements: ["on-cloud-platform", "onCloudPlatform", "on-anything"].map(
    (name) => `#---\nspring.config.activate.${name}=heroku\n@@`,
  ),
};
const ANNOTATIONS: Language = {
  values: ["§{LEVEL}"],
  statements: ['managed: "false"', "pause-reconciliation: true", "managed: §{MANAGED}"].map(
    (annotation) => `  strimzi.io/${annotation}\n@@`,
  ),
};
const SERVERS: Language = {
  values: ["§§LEVEL"],
  statements: ["other:9092", "k.example.com:9092", "§§SERVER"].map(
    (address) => `--bootstrap-server ${address} @@`,
  ),
};

const MIN_ISR: Setting = ["min.insync.replicas", "2"];
const OF_BROKERS: Setting[] = [
  MIN_ISR,
  ["unclean.leader.election.enable", "true"],
  ["default.replication.factor", "2"],
  ["log.flush.interval.messages", "1"],
];
const FACTORS: Setting[] = [
  ["replicationFactor", "1"],
  ["replicationFactor", "3"],
];
const ACKS: Setting[] = [
  ["acks", "all"],
  ["acks", "1"],
];

interface Format {
  readonly name: string;
  readonly file: string;
  readonly language: Language;
  readonly settings: readonly Setting[];
  /** `<name>`, `<NAME>` and `<value>` stand for the setting, and `<<` and `>>` enclose its statement. */
  readonly text: string;
}

const NODE = "broker.id=1\nzookeeper.connect=a:1,b:1,c:1\n";
const SERVICE =
  "services:\n  k:\n    image: apache/kafka:4.1.0\n    scale: 3\n    environment:\n      KAFKA_LISTENERS: x\n";
const POD =
  "apiVersion: v1\nkind: StatefulSet\nspec:\n replicas: 3\n template:\n  spec:\n   containers:\n   - image: apache/kafka:4.1.0\n";
const SCRIPT = "     command:\n     - sh\n     - -c\n     - |\n       ";
const CREATE = "kafka-topics.sh --create --topic a";

function formatOf(
  name: string,
  file: string,
  language: Language,
  settings: readonly Setting[],
  text: string,
): Format {
  return { name, file, language, settings, text };
}

export const FORMATS: readonly Format[] = [
  formatOf(
    "broker properties",
    "server.properties",
    JINJA,
    OF_BROKERS,
    `${NODE}<<<name>=<value>>>`,
  ),
  formatOf("template", "server.properties.j2", JINJA, OF_BROKERS, `${NODE}<<<name>=<value>>>`),
  formatOf(
    "script",
    "start.sh",
    SHELL,
    OF_BROKERS,
    'echo "zookeeper.connect=a:1"\n<<echo "<name>=<value>" | tee -a s.properties>>',
  ),
  formatOf(
    "client properties",
    "producer.properties",
    GO,
    ACKS,
    "bootstrap.servers=k:1\nlinger.ms=1\n<<acks=<value>>>",
  ),
  formatOf(
    "Spring",
    "application.properties",
    JINJA,
    ACKS,
    "spring.kafka.producer.retries=9\n<<spring.kafka.producer.acks=<value>>>",
  ),
  formatOf(
    "Spring documents",
    "application.properties",
    SPRING,
    ACKS,
    "spring.kafka.producer.retries=9\n<<spring.kafka.producer.acks=<value>>>",
  ),
  formatOf(
    "Strimzi annotations",
    "k.yaml",
    ANNOTATIONS,
    FACTORS,
    "kind: KafkaTopic\nmetadata:\n name: a\n annotations:\n<<spec: { replicas: '<value>' }>>",
  ),
  formatOf(
    "setup job's server",
    "compose.yaml",
    SERVERS,
    FACTORS,
    `${SERVICE}  job:\n    image: apache/kafka\n    command: >\n      ${CREATE}\n      <<--replication-factor <value>>>`,
  ),
  formatOf(
    "Quarkus",
    "application.properties",
    GO,
    ACKS,
    "mp.messaging.outgoing.a.connector=smallrye-kafka\n<<mp.messaging.outgoing.a.acks=<value>>>",
  ),
  formatOf("env file", "kafka.env", VARIABLES, OF_BROKERS, "KAFKA_BROKER_ID=1\n<<<NAME>=<value>>>"),
  formatOf(
    "Compose",
    "compose.yaml",
    VARIABLES,
    OF_BROKERS,
    `${SERVICE}      <<<NAME>: "<value>">>`,
  ),
  formatOf(
    "Compose topics",
    "compose.yaml",
    VARIABLES,
    FACTORS,
    `${SERVICE.replace("apache/kafka:4.1.0", "wurstmeister/kafka:2.13-2.8.1")}      <<KAFKA_CREATE_TOPICS: "a:1:<value>">>`,
  ),
  formatOf(
    "pod variables",
    "k.yaml",
    SHELL,
    OF_BROKERS,
    `${POD}${SCRIPT}<<export <NAME>=<value>>>\n       /etc/kafka/docker/run`,
  ),
  formatOf(
    "pod command",
    "k.yaml",
    SHELL,
    OF_BROKERS,
    `${POD}${SCRIPT}<<echo "<name>=<value>" | tee -a s.properties>>\n       kafka-server-start.sh s.properties`,
  ),
  formatOf(
    "setup job",
    "k.yaml",
    SHELL,
    FACTORS,
    `${POD.replace("StatefulSet", "Job")}${SCRIPT}<<${CREATE} --replication-factor <value>>>`,
  ),
  formatOf(
    "ConfigMap",
    "k.yaml",
    GO,
    OF_BROKERS,
    "apiVersion: v1\nkind: ConfigMap\ndata:\n server.properties: |\n  broker.id=1\n  <<<name>=<value>>>",
  ),
  formatOf(
    "Strimzi",
    "k.yaml",
    GO,
    OF_BROKERS,
    "kind: Kafka\nspec:\n kafka:\n  replicas: 3\n  config:\n   <<<name>: <value>>>",
  ),
  formatOf(
    "Strimzi topic",
    "k.yaml",
    GO,
    FACTORS,
    "kind: KafkaTopic\nmetadata: { name: a }\nspec:\n <<replicas: <value>>>",
  ),
  formatOf(
    "Confluent's operator",
    "k.yaml",
    GO,
    OF_BROKERS,
    "apiVersion: platform.confluent.io/v1\nkind: Kafka\nspec:\n replicas: 3\n configOverrides:\n  server:\n   <<- <name>=<value>>>",
  ),
  formatOf(
    "Helm values",
    "values.yaml",
    GO,
    OF_BROKERS,
    "controller: { replicaCount: 3 }\nextraConfig: |\n <<<name>=<value>>>",
  ),
  formatOf(
    "Ansible",
    "hosts.yml",
    JINJA,
    OF_BROKERS,
    'kafka_broker:\n hosts: { a: , b: , c: }\n vars:\n  kafka_broker_custom_properties:\n   <<<name>: "<value>">>',
  ),
  formatOf(
    "topic list",
    "topics.yml",
    JINJA,
    FACTORS,
    'kafka_topics:\n- name: a\n  partitions: 1\n  <<replication_factor: "<value>">>',
  ),
  formatOf(
    "MSK",
    "main.tf",
    HCL_TEXT,
    OF_BROKERS,
    'resource "aws_msk_configuration" "c" {\nserver_properties = <<-EOF\n<<<name>=<value>>>\nEOF\n}',
  ),
  formatOf(
    "Terraform topic",
    "main.tf",
    HCL,
    FACTORS,
    'resource "kafka_topic" "a" {\nname = "a"\n<<replication_factor = <value>>>\n}',
  ),
  formatOf(
    "Terraform topic settings",
    "main.tf",
    HCL,
    [MIN_ISR],
    'resource "kafka_topic" "a" {\nname = "a"\n<<config = { "<name>" = <value> }>>\n}',
  ),
];

function written(
  { file, text }: Format,
  [name, value]: Setting,
  ofValue = "@@",
  ofStatement: readonly string[] = [],
): Files {
  const wrap = (inner: string, pattern: string): string => pattern.replace("@@", inner);
  const whole = text
    .replace("<name>", name)
    .replace("<NAME>", `KAFKA_${name.toUpperCase().replaceAll(".", "_")}`)
    .replace("<value>", wrap(value, ofValue))
    .replace(/^( *)<<(.*)>>/m, (_, indent, statement) =>
      ofStatement.reduce(wrap, statement).replace(/^/gm, indent),
    );
  return { [file]: `${whole.replaceAll("§", "$")}\n` };
}

/** Returns a script's files with the statement in each kind of comment. Empty for other formats. */
export function commentedValues(format: Format, setting: Setting): Files[] {
  const comments = format.language === SHELL ? ["# @@", "true # @@", "echo ' # ';# it's @@"] : [];
  return comments.map((comment) => written(format, setting, "@@", [comment]));
}

/** Returns the files with each single wrapper, which a small sample could miss. */
export function singlyWrapped(format: Format, setting: Setting): Files[] {
  return format.language.statements.map((statement) => written(format, setting, "@@", [statement]));
}

/** Returns the files with each way to compute the value. */
export function computedValues(format: Format, setting: Setting): Files[] {
  return format.language.values.map((expression) => written(format, setting, expression));
}

export function wrappedValues(
  format: Format,
): fc.Arbitrary<{ plain: Files; wrapped: Files; setting: Setting }> {
  const { settings, language } = format;
  const nested = fc.array(fc.constantFrom(...language.statements), { minLength: 1, maxLength: 2 });
  const expression = fc.constantFrom(...language.values);
  const wrappers = fc.oneof(
    fc.tuple(expression, fc.constant([])),
    fc.tuple(fc.constant("@@"), nested),
    fc.tuple(expression, nested),
  );
  return fc
    .tuple(fc.constantFrom(...settings), wrappers)
    .map(([setting, [ofValue, ofStatement]]) => ({
      setting,
      plain: written(format, setting),
      wrapped: written(format, setting, ofValue, ofStatement),
    }));
}

/** A doubt about the whole file counts only if the value is not applied, or if `plain` has no such doubt. */
export function outcomeOf(
  files: Files,
  [name, value]: Setting,
  plain: Files = files,
): "certain" | "dropped" | "unknown" | "rejected" {
  try {
    const system = systemIn(files, ["."]);
    const { guesses, topics, producers } = system;
    if (guesses.some(({ key }) => key?.endsWith(name) || key?.endsWith("].name"))) return "unknown";
    const isApplied = [system, ...topics, ...producers]
      .flatMap(({ origins }) => origins)
      .some((origin) => origin.key.endsWith(name) && origin.value === value && !origin.isDefault);
    const doubts = (all: readonly Guess[]): number =>
      all.filter(({ key }) => key === null || key === "topics").length;
    if (doubts(guesses) > (isApplied ? doubts(systemIn(plain, ["."]).guesses) : 0))
      return "unknown";
    return isApplied ? "certain" : "dropped";
  } catch (error) {
    if (error instanceof ScenarioError) return "rejected";
    throw error;
  }
}
