/** The producer and consumer rows: each record's outcome and the group's progress. */
import type { GroupMember, GroupStatus } from "../../../stories/status/group-tracker.ts";
import type { TrackedRecord } from "../../../stories/status/record-tracker.ts";
import type { Frame } from "../engine/tape.ts";
import { KEYS } from "../state/settings.ts";
import type { Texts } from "../texts/texts.ts";
import { Wire } from "./broker-row.tsx";
import { formatSpan, type Sight, useShared } from "./context.ts";

const LAST_SENT = 6;
const LAST_PROCESSED = 8;

function isHarmed({ state, isDuplicated }: TrackedRecord): boolean {
  return state === "lost" || isDuplicated;
}

function clientsOf({ clients }: Frame, type: string): string[] {
  return Object.keys(clients).filter((name) => clients[name]?.type === type);
}

function ClientButton({
  name,
  verb,
}: {
  readonly name: string;
  readonly verb: "start" | "resume" | "kill" | "stop";
}) {
  const { session, texts } = useShared();
  return (
    <button
      type="button"
      aria-label={`${name}: ${texts.ui[verb]}`}
      onClick={() => void session.act(`${verb} ${name}`)}
    >
      {texts.ui[verb]}
    </button>
  );
}

export function ProducerRow({ sight: { frame, t } }: { readonly sight: Sight }) {
  const { session, texts } = useShared();
  const { ui } = texts;
  const { key, story } = session.place;
  const { records } = frame;
  const own = records.filter(({ sentAt }) => sentAt >= 0);
  const recent = (own.length > 0 ? own : records).slice(-LAST_SENT);
  const shown = records.filter(
    (record) => recent.includes(record) || isHarmed(record) || record.outcome === "waiting",
  );
  const stopped = clientsOf(frame, "producer").filter((name) => frame.lives[name] !== "up");
  return (
    <section class="row producer" aria-label={ui.producer}>
      <div class="who">
        <h3>{ui.producer}</h3>
        {stopped.map((name) => (
          <p key={name} class="belief wrong tools" data-producer={name}>
            {name} {frame.lives[name] === "paused" ? ui.paused : ui.down}
            <ClientButton name={name} verb={frame.lives[name] === "paused" ? "resume" : "start"} />
          </p>
        ))}
        <p class="tools">
          {story === null ? (
            <button type="button" class="send" onClick={() => void session.send()}>
              {ui.send}
            </button>
          ) : null}
          {story === null && frame.partitions.length > 1 ? (
            <select
              aria-label={ui.key}
              value={key}
              onChange={(e) => session.show({ key: e.currentTarget.value })}
            >
              <option value="">{ui.noKey}</option>
              {KEYS.map((one) => (
                <option key={one} value={one}>
                  {ui.key} {one}
                </option>
              ))}
            </select>
          ) : null}
        </p>
      </div>
      <Wire at="producer" />
      <ul class="what chips">
        {shown.length === 0 ? <li class="soft">{ui.nothingSent}</li> : null}
        {shown.map((record) => (
          <SentChip key={record.id} record={record} t={t} />
        ))}
      </ul>
    </section>
  );
}

const LOOKS = { waiting: "warn", abandoned: "warn", failed: "bad", acknowledged: "good" } as const;

function SentChip({ record, t }: { readonly record: TrackedRecord; readonly t: number }) {
  const { ui } = useShared().texts;
  const { word, outcome, state, sentAt, took, acks } = record;
  const isWritten = state === "stored" && (outcome === "failed" || outcome === "abandoned");
  const waited = Math.floor((t - sentAt) / 1_000_000) * 1_000_000;
  // The records of the scene were sent before the clock started.
  const isTimed = outcome === "acknowledged" && acks !== 0 && sentAt >= 0 && !isHarmed(record);
  const notes = [
    outcomeLabel(record, ui),
    record.isDuplicated && ui.twice,
    isWritten && ui.written,
    state === "deleted" && ui.deleted,
    outcome === "waiting" && waited > 0 && formatSpan(waited),
    isTimed && formatSpan(took),
  ];
  const look = isHarmed(record)
    ? "bad"
    : acks === 0 && state === "unseen"
      ? "warn"
      : LOOKS[outcome];
  return (
    <li class={`chip ${look}`} data-outcome={outcome} data-state={state}>
      <b>{word}</b> {notes.filter(Boolean).join(", ")}
    </li>
  );
}

function outcomeLabel(record: TrackedRecord, ui: Texts["ui"]): string {
  const { outcome, state, acks, kind, error, isDuplicated } = record;
  if (outcome === "failed") return `${ui.refused}: ${error}`;
  if (outcome !== "acknowledged") return ui[outcome];
  if (state === "lost") return acks === 0 ? ui.lostUnconfirmed : ui.lost;
  if (acks === 0) return ui.thrown;
  if (kind === "transactional") return ui.inTransaction;
  if (isDuplicated || state === "deleted") return ui.acknowledged;
  return acks === 1 ? ui.taken : ui.safe;
}

export function GroupRow({ sight }: { readonly sight: Sight }) {
  const { texts, say } = useShared();
  const { ui } = texts;
  return (
    <>
      {sight.frame.groups.map((group) => (
        <section
          key={group.name}
          class="row group"
          aria-label={say(ui.group, { value: group.name })}
        >
          <div class="who">
            <h3>{say(ui.group, { value: group.name })}</h3>
            <Progress group={group} sight={sight} />
          </div>
          <Wire at="group" />
          <ul class="what members">
            {membersOf(group, sight).map((member) => (
              <MemberLine key={member.name} member={member} sight={sight} />
            ))}
          </ul>
        </section>
      ))}
    </>
  );
}

/** The consumers that are in no group. They read only during a `poll` command. */
export function ConsumerRow({ sight }: { readonly sight: Sight }) {
  const { ui } = useShared().texts;
  const names = clientsOf(sight.frame, "consumer");
  return names.length === 0 ? null : (
    <section class="row group" aria-label={ui.consumers}>
      <div class="who">
        <h3>{ui.consumers}</h3>
      </div>
      <Wire at="group" />
      <ul class="what members">
        {names.map((name) => (
          <MemberLine key={name} member={{ name, partitions: [] }} sight={sight} />
        ))}
      </ul>
    </section>
  );
}

/** Includes members with no assignment, which have left, are dead or have not joined yet. */
function membersOf(group: GroupStatus, { frame }: Sight): GroupMember[] {
  const members = Object.entries(frame.clients).filter(([, client]) => client.group === group.name);
  return members.map(
    ([name]) => group.members.find((one) => one.name === name) ?? { name, partitions: [] },
  );
}

function Progress({ group, sight }: { readonly group: GroupStatus; readonly sight: Sight }) {
  const { texts, say } = useShared();
  const { lag } = group;
  const offsets = Object.entries(group.committed).map(([name, offset]) =>
    sight.frame.partitions.length === 1 ? String(offset) : `${name.split("-").at(-1)}:${offset}`,
  );
  return (
    <p class="belief">
      {offsets.length === 0 ? null : say(texts.ui.committedAt, { value: offsets.join(" ") })}
      {lag > 0 ? <strong class="lag"> {say(texts.ui.lag, { count: lag })}</strong> : null}
    </p>
  );
}

const VERBS = { up: ["kill", "stop"], paused: ["resume", "kill"], down: ["start"] } as const;

function MemberLine({ member, sight }: { readonly member: GroupMember; readonly sight: Sight }) {
  const { texts, say } = useShared();
  const { ui } = texts;
  const { name, partitions } = member;
  const life = sight.frame.lives[name] ?? "down";
  const { clients } = sight.frame;
  const group = clients[name]?.group ?? null;
  const all = sight.side.course
    .of("processed", sight.t)
    .filter((one) => (group === null ? one.member === name : clients[one.member]?.group === group));
  const own = all.filter((one) => one.member === name).slice(-LAST_PROCESSED);
  const times = (record: number) => all.filter((one) => one.record === record).length;
  const reads = partitions.map((one) => one.split("-").at(-1)).join(", ");
  const share = reads === "" ? ui.readsNothing : say(ui.reads, { value: reads });
  const verbs = group === null ? [] : VERBS[life];
  return (
    <li class={life === "down" ? "gone" : ""} data-member={name}>
      <b>{name}</b>{" "}
      <span class="soft">{life !== "up" ? ui[life] : group === null ? ui.polls : share}</span>
      <span class="done">
        {own.map(({ record, word }, i) => (
          <i key={`${record}/${i}`} class={times(record) > 1 ? "twice" : ""}>
            {word}
            {times(record) > 1 ? ` ×${times(record)}` : ""}
          </i>
        ))}
      </span>
      <span class="tools">
        {verbs.map((verb, i) => (
          <ClientButton key={i} name={name} verb={verb} />
        ))}
      </span>
    </li>
  );
}
