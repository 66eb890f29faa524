/** The code that a stored trial on real Kafka runs: its jars, and whatever changes what their JVMs load. */
import { type CodeSource, isVersion, type NamedCode } from "../../src/campaign/code/named-code.ts";
import { ZOOKEEPER_ALONE } from "../../src/cluster/backend.ts";
import { isFields } from "../../src/scenario/fields.ts";

type Setting = { readonly key: string; readonly value: string };

const CLASS_NAME = /\b(?:[a-z]\w*\.)+[A-Z][\w$]*/g;
/** The settings whose value is a class, even if that has no package. */
const CLASS_SETTING = /\.(class|classes|class\.name|reporters|providers)$/;
/** Kafka's own selector, which the model has too. */
const RACK_AWARE = "org.apache.kafka.common.replica.RackAwareReplicaSelector";

export function realCodeIn(source: CodeSource): NamedCode[] {
  const { real, zookeeper, patch, base, jvmOptions = [], scenario } = source;
  if (real === undefined) return [];
  const named = (kind: string, names: unknown): NamedCode[] =>
    [names ?? []].flat().map((name) => ({ kind, name: String(name) }));
  const release = (kind: string, names: unknown): NamedCode[] =>
    named(kind, names).map((code) => ({ ...code, isRelease: isVersion(code.name) }));
  const { cluster, topics, admin, rollout } = scenario ?? {};
  const others = [rollout?.target, ...(rollout?.steps ?? []).map(({ kafka }) => kafka)];
  const kind = real.includes("/") ? "jars in" : "Kafka release";
  return [
    ...(real === ZOOKEEPER_ALONE ? [] : release(kind, real)),
    ...release("Kafka release", [...new Set(others.filter((name) => name && name !== "target"))]),
    ...release("ZooKeeper release", zookeeper),
    ...(real === ZOOKEEPER_ALONE && zookeeper === undefined
      ? [{ kind: "ZooKeeper release", name: "of Kafka", isRelease: true }]
      : []),
    ...named("patch", patch),
    ...release("comparison with the base", base),
    ...named("JVM option", jvmOptions),
    ...settingsIn([cluster, topics, admin, rollout]).flatMap(codeOfSetting),
  ];
}

/** Returns the settings in a part of a scenario. `isSetting` is true within a map of them. */
function settingsIn(value: unknown, key = "", isSetting = false): Setting[] {
  if (typeof value === "string") return isSetting ? [{ key, value }] : [];
  if (Array.isArray(value)) return value.flatMap((item) => settingsIn(item, key, isSetting));
  return Object.entries(isFields(value) ? value : {}).flatMap(([name, part]) =>
    settingsIn(part, name, isSetting || /config$|properties$|^set$/i.test(key)),
  );
}

/** Only the class is shown, because the rest of a setting such as `sasl.jaas.config` may be a secret. */
function codeOfSetting({ key, value }: Setting): NamedCode[] {
  const names = CLASS_SETTING.test(key) ? value.match(/[^\s,]+/g) : value.match(CLASS_NAME);
  const classes = (names ?? []).map((name) => ({
    kind: "class",
    name: `${name} (${key})`,
    isRelease: name === RACK_AWARE && key === "replica.selector.class",
  }));
  // In a properties file, an escape can spell any class, and a line break starts another setting.
  return /[\\\r\n]/.test(key + value) ? [...classes, { kind: "setting", name: key }] : classes;
}
