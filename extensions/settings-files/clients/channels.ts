/** Makes a client of each Quarkus channel and each Spring Cloud Stream binding. */

import { CLIENTS } from "../../../src/scenario/settings/clients/frameworks.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import type { ClientPart, FileContents } from "../contents.ts";
import type { Entry } from "../text/properties.ts";
import { interpolate } from "../text/variables.ts";

const STREAM = "spring.cloud.stream.";
const CHANNEL =
  /^(?:%prod\.)?(?:mp\.messaging\.(incoming|outgoing)|spring\.cloud\.stream\.(?:kafka\.)?bindings)\.("[^"]+"|[^.]+)\.(.+)$/;
const OUTPUTS = /^spring\.cloud\.stream\.(output-?bindings|source)$/i;

interface Channel {
  readonly name: string;
  readonly roles: readonly ClientPart["role"][];
  /** False if it is disabled, or connects to something other than Kafka. */
  readonly isActive: boolean;
  readonly entries: readonly Entry[];
}

function channelsIn(entries: readonly Entry[], { variables }: FileContents): Channel[] {
  const parsed = entries.flatMap((entry) => {
    const [, direction, name, option = ""] = CHANNEL.exec(entry.name) ?? [];
    return name === undefined ? [] : { entry, direction, name, option };
  });
  return [...groupBy(parsed, ({ direction, name }) => `${direction} ${name}`).values()].map(
    (own) => {
      const [{ name, direction }] = own;
      const valueAt = (key: string): string => {
        const given = own.flatMap(({ option, entry }) => (option === key ? entry : []));
        const last = given.findLast((one) => one.name.startsWith("%")) ?? given.at(-1);
        return interpolate(last?.value ?? "", variables, "spring").text;
      };
      const binder = valueAt("binder");
      const type =
        entries.find((one) => one.name === `${STREAM}binders.${binder}.type`)?.value ??
        /^rabbit$/.exec(binder)?.[0];
      const hints =
        direction ?? /-(in|out)-\d+$/.exec(name)?.[1] ?? own.map(({ option }) => option).join(" ");
      const reads = /(^| )(in|incoming|consumer|group)\b/.test(hints);
      const writes = /(^| )(out|outgoing|producer)\b/.test(hints);
      return {
        name,
        roles: reads === writes ? CLIENTS : [reads ? "consumer" : "producer"],
        isActive: valueAt("enabled") !== "false" && /^$|kafka/.test(type ?? valueAt("connector")),
        entries: own.map(({ entry }) => entry),
      };
    },
  );
}

/** Returns the output bindings that an application declares, but gives no settings of their own. */
function declaredOutputs(entries: readonly Entry[], configured: readonly Channel[]): Channel[] {
  const declared =
    entries.findLast(({ name }) => OUTPUTS.test(name))?.value.match(/[^;\s]+/g) ?? [];
  return declared
    .filter((output) => !configured.some(({ name }) => [output, `${output}-out-0`].includes(name)))
    .map((name) => ({ name, roles: ["producer"], isActive: true, entries: [] }));
}

/** Records an application's clients, and returns the entries that apply to the wanted one, or else to any. */
export function entriesInUse(entries: readonly Entry[], contents: FileContents): Entry[] {
  const line = entries[0]?.line ?? 0;
  const configured = channelsIn(entries, contents);
  const channels = [...configured, ...declaredOutputs(entries, configured)];
  const active = channels.filter(({ isActive }) => isActive);
  const parts = CLIENTS.flatMap((role): ClientPart[] => {
    const names = active.flatMap(({ name, roles }) => (roles.includes(role) ? name : []));
    if (names.length === 0) return [{ line, role, channel: "" }];
    // Spring Boot's own clients exist beside the bindings.
    const hasPlain = entries.some(({ name }) => name.startsWith(`spring.kafka.${role}.`));
    return [
      ...names.map((channel) => ({ line, role, channel })),
      ...(hasPlain ? [{ line, role }] : []),
    ];
  });
  if (!contents.admits(parts)) return [];
  const { client } = contents.context;
  const others = channels.filter(
    ({ name, isActive }) => !isActive || (client && client.channel !== name),
  );
  const unused = new Set(others.flatMap((one) => one.entries));
  for (const entry of unused) contents.accounted.add(entry.line);
  const isPlain = client !== undefined && client.channel === undefined;
  return entries.filter((one) => !unused.has(one) && !(isPlain && one.name.startsWith(STREAM)));
}
