/** The settings that real Kafka does not get, because they would leave the simulation or break it. */
import { anyOf } from "./patterns.ts";

const ASSIGNED =
  anyOf(String.raw`listeners$ listener\.names?$ ^listener\.security ^advertised\. ^host\.name$ ^port$
  ^(broker|node)\.id$ ^broker\.rack$ ^process\.roles$ ^zookeeper\.(connect|clientCnxnSocket)$
  ^controller\.quorum\.(voters|bootstrap\.servers|auto\.join) ^zookeeper\.metadata\.migration\.enable$
  ^metadata\.log\.dir$ log\.dirs?$ \.per\.ip\.overrides$`);

const WITHHELD: readonly (readonly [names: RegExp, reason: string])[] = [
  [ASSIGNED, "the trial assigns addresses, roles and folders"],
  [
    anyOf(String.raw`(^|\.)(ssl|sasl|security|auth|authorizer|acl|principal|delegation)(\.|$)
      ^listener\.name\. ^super\.users$ password secret`),
    "the simulated network has no authentication or encryption",
  ],
  [
    anyOf(
      String.raw`^remote\. ^log\.remote\. ^rsm\. ^rlmm\. reporters?$ ^config\.providers ^confluent\. ^schema\.registry\. ^spring\.`,
    ),
    "they need a system outside the simulation",
  ],
];

const CLASS_SETTING = /\.class(\.name)?$/;
const KAFKA_CLASS = /^$|^(org\.apache\.)?kafka\./;

/** Returns why real brokers cannot take a setting, or null if they can. */
export function whyWithheld(key: string, value: unknown): string | null {
  const reason = WITHHELD.find(([names]) => names.test(key))?.[1];
  if (reason !== undefined) return reason;
  if (/[\r\n\\]|[${]\{/.test(String(value)))
    return "a value must be one line, without references or escapes";
  if (/^(log\.)?preallocate$/.test(key) && /true/i.test(String(value)))
    return "a file's length must show how much of a log was written";
  const isPlugin = CLASS_SETTING.test(key) && !KAFKA_CLASS.test(String(value));
  return isPlugin ? "only Kafka's own classes are on the class path" : null;
}

/** True for an address, a role or a folder. */
export function isAssigned(key: string): boolean {
  return ASSIGNED.test(key);
}

const SECRET_NAME = /(pass(word|wd|phrase)?|pwd|pin|secret|key|token|jaas\.config|user\.info)$/i;
const SECRET_VALUE = /:\/\/[^/,]*@|(password|secret|token|key)=/i;

export function looksSecret(key: string, value: unknown): boolean {
  return SECRET_NAME.test(key) || SECRET_VALUE.test(String(value));
}

/** Like `whyWithheld`, for a file that was written for a real server. A failure file stores what is passed. */
export function whyWithheldFromFile(key: string, value: unknown): string | null {
  return whyWithheld(key, value) ?? (looksSecret(key, value) ? "the value may be a secret" : null);
}
