/** The branches of producers, consumers and coordinators that no generated trial can take. */
import { type Entry, inFile, LIBRARY, OUTSIDE } from "./entry.ts";

const INVALID = "a scenario with such a setting is rejected before it runs";
const OLD_BROKER = "the model's brokers never return UNKNOWN_PRODUCER_ID";
const DEAD = "a group leaves the table in the step in which it dies, so no request finds it dead";
const EMPTY = "an empty group has no members, so the check before this one rejects the request";
const MISUSE = "the workloads make their calls in a valid order";
const VARIANT = "only a variant decides this way";

const producer = (file: string, reason: string, text: RegExp): Entry =>
  inFile(`clients/producer/${file}.ts`, reason, text);
const consumer = (file: string, reason: string, text: RegExp): Entry =>
  inFile(`clients/consumer/${file}.ts`, reason, text);
const coordinator = (file: string, reason: string, text: RegExp): Entry =>
  inFile(`kafka/coordinator/${file}.ts`, reason, text);

const IS_DEAD = /^if \(group\??\.is\("Dead"\)\).*true\)$/;

export const OF_CLIENTS: readonly Entry[] = [
  inFile(
    "clients/serializers.ts",
    LIBRARY,
    /integerOf|bytes\.length !== count|32|isSafeInteger|^if \(value === null\) return null/,
  ),
  producer("producer", LIBRARY, /"AbortableError"/),
  producer(
    "producer-config",
    INVALID,
    /^default:|^if \(off.*true\)$|\$\{conflict\}|invalid\(conflict\).*true\)$/,
  ),
  producer(
    "producer-id",
    OLD_BROKER,
    /UNKNOWN_PRODUCER_ID\) \{.*true\)$|!batch\.sequenceReset\) this/,
  ),
  producer(
    "transaction/transactional-identity",
    OLD_BROKER,
    /UNKNOWN_PRODUCER_ID.*true\)$|logStartOffset|^batch\.sequenceReset\)/,
  ),
  producer("transaction/transaction-manager", MISUSE, /#misuse\("(init|begin).*true\)$/),
  producer("identity-request", VARIANT, /asksAgain.*true\)$/),
  consumer("group/last-commit", VARIANT, /^Infinity/),
  consumer("group/group-client", VARIANT, /^errorCode === ErrorCode\.MEMBER_ID_REQUIRED/),
  coordinator("rebalances", VARIANT, /expectsSyncs.*true\)$/),
  coordinator("transactional-commits", VARIANT, /forgetsAborted.*true\)$/),
  coordinator("transaction/transaction-loader", VARIANT, /loadsAgain.*true\)$/),
  coordinator("transaction/marker-sender", VARIANT, /repeatsMarker.*false\)$/),
  coordinator("transaction/producer-epochs", VARIANT, /^\{ state: "Ongoing" \}/),
  coordinator("membership", DEAD, IS_DEAD),
  coordinator("offset-requests", DEAD, IS_DEAD),
  coordinator("membership", EMPTY, /^if \(group\.is\("Empty"\)\).*true\)$/),
  coordinator(
    "consumer/patterns",
    OUTSIDE,
    /NOT_IN_RE2.*true\)$|^pattern\.slice|^"i"|SyntaxError.*false\)$/,
  ),
  coordinator("consumer/classic-members", OUTSIDE, /RangeError|subscription === null.*true\)$/),
  coordinator("consumer/migration", OUTSIDE, /RangeError|hasUserData.*true\)$/),
  coordinator(
    "transaction/transaction-state",
    "the model has a bug if this is thrown",
    /^if \(this\.pending !==.*true\)$|^(this\.pending \?\? )?this\.current\.state;/,
  ),
];
