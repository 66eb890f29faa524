/** The producer and consumer rows: each record's outcome and the group's progress. */
import { useState } from "preact/hooks";
import type { Group, Member } from "../engine/tape.ts";
import { nextValue, sendCommand } from "../state/acts.ts";
import { isLost, type Outcome, type RecordOnBoard } from "../state/course.ts";
import { lagOf } from "../state/why.ts";
import { Wire } from "./broker-row.tsx";
import { formatSpan, type Sight, useShared } from "./context.ts";

/** Alphabetical keys that hash to different partitions when there are three. */
const KEYS = ["ann", "bob", "cem"];
const LAST_SENT = 6;
const LAST_PROCESSED = 8;

export function ProducerRow({ sight: { side, frame, t } }: { readonly sight: Sight }) {
  const { session, texts } = useShared();
  const { ui } = texts;
  const [key, setKey] = useState("");
  const sent = side.course.sentAt(t).slice(-LAST_SENT);
  const send = () => {
    const main = session.main.course;
    void session.act(sendCommand(frame, key, nextValue(main, t)));
  };
  return (
    <section class="row producer" aria-label={ui.producer}>
      <div class="who">
        <h3>{ui.producer}</h3>
        <p class="tools">
          {session.story === null ? (
            <button type="button" class="send" disabled={session.busy} onClick={send}>
              {ui.send}
            </button>
          ) : null}
          {session.story === null && frame.partitions.length > 1 ? (
            <select aria-label={ui.key} value={key} onChange={(e) => setKey(e.currentTarget.value)}>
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
        {sent.length === 0 ? <li class="soft">{ui.nothingSent}</li> : null}
        {sent.map((one) => (
          <SentChip key={one.word} sent={one} t={t} lost={isLost(one, frame)} />
        ))}
      </ul>
    </section>
  );
}

const LOOKS = { waiting: "warn", failed: "bad", acknowledged: "good" } as const;

function SentChip({
  sent: { word, outcome, at },
  t,
  lost,
}: {
  readonly sent: RecordOnBoard;
  readonly lost: boolean;
  readonly t: number;
}) {
  const { ui } = useShared().texts;
  const waits = outcome.is === "waiting" ? t - at : 0;
  return (
    <li class={`chip ${lost ? "bad" : LOOKS[outcome.is]}`}>
      <b>{word}</b> {lost ? ui.lost : outcomeLabel(outcome, ui)}
      {waits > 500_000 ? `, ${formatSpan(Math.floor(waits / 1_000_000) * 1_000_000)}` : ""}
    </li>
  );
}

function outcomeLabel(outcome: Outcome, ui: ReturnType<typeof useShared>["texts"]["ui"]): string {
  if (outcome.is === "waiting") return ui.waiting;
  if (outcome.is === "failed") return `${ui.refused}: ${outcome.code}`;
  const { acks, took } = outcome;
  if (acks === 0) return ui.thrown;
  return `${acks === 1 ? ui.taken : ui.safe}, ${formatSpan(took)}`;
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

/** Includes members with no assignment, which have left, are dead or have not joined yet. */
function membersOf(group: Group, { frame }: Sight): Member[] {
  const members = Object.entries(frame.clients).filter(([, client]) => client.group === group.name);
  return members.map(
    ([name]) => group.members.find((one) => one.name === name) ?? { name, partitions: [] },
  );
}

function Progress({ group, sight }: { readonly group: Group; readonly sight: Sight }) {
  const { texts, say } = useShared();
  const lag = lagOf(group, sight.frame.partitions);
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

function MemberLine({ member, sight }: { readonly member: Member; readonly sight: Sight }) {
  const { session, texts, say } = useShared();
  const { ui } = texts;
  const { name, partitions } = member;
  const life = sight.frame.lives[name];
  const all = sight.side.course.processedAt(sight.t);
  const own = all.filter((one) => one.member === name).slice(-LAST_PROCESSED);
  const before = (offset: number, partition: string) =>
    all.filter((one) => one.offset === offset && one.partition === partition).length;
  const reads = partitions.map((one) => one.split("-").at(-1)).join(", ");
  const act = (label: string, command: string) => (
    <button
      type="button"
      disabled={session.busy}
      aria-label={`${name}: ${label}`}
      onClick={() => void session.act(command)}
    >
      {label}
    </button>
  );
  return (
    <li class={life === "up" ? "" : "gone"}>
      <b>{name}</b>{" "}
      <span class="soft">
        {life === "down"
          ? ui.down
          : reads === ""
            ? ui.readsNothing
            : say(ui.reads, { value: reads })}
      </span>
      <span class="done">
        {own.map(({ offset, partition, word }, i) => (
          <i
            key={`${partition}@${offset}/${i}`}
            class={before(offset, partition) > 1 ? "twice" : ""}
          >
            {word}
            {before(offset, partition) > 1 ? ` ×${before(offset, partition)}` : ""}
          </i>
        ))}
      </span>
      <span class="tools">
        {life === "down" ? act(ui.start, `start ${name}`) : act(ui.kill, `kill ${name}`)}
        {life === "up" ? act(ui.stop, `stop ${name}`) : null}
      </span>
    </li>
  );
}
