/**
 * The "What if" panel: changes settings now or replays side by side, and adds brokers, partitions
 * and consumers.
 */
import { useRef, useState } from "preact/hooks";
import { brokersOf } from "../state/course.ts";
import { firstDifference } from "../state/difference.ts";
import { CHOICES, GROUP, memberLine, PRODUCER, type Settings, TOPIC } from "../state/settings.ts";
import { useShared } from "./context.ts";
import { CourseText } from "./course-text.tsx";

type Choice = keyof typeof CHOICES;

/** Returns the command that changes a setting at runtime, or null if it requires a restart. */
function changeNow(key: Choice, value: string | number): string | null {
  if (key === "acks") return `alter ${PRODUCER} acks=${value}`;
  if (key === "min") return `alter ${TOPIC} min.insync.replicas=${value} within=0s`;
  return null;
}

export function WhatIf() {
  const { session, texts } = useShared();
  const { ui } = texts;
  const [wanted, setWanted] = useState<Partial<Settings>>({});
  const text = useRef<HTMLDialogElement>(null);
  const { settings } = session.main;
  const other = { ...settings, ...wanted };
  const changed = (Object.keys(CHOICES) as Choice[]).filter((key) => other[key] !== settings[key]);
  const now = changed.map((key) => changeNow(key, other[key]));
  const compares = session.sides.length > 1;
  return (
    <section class="what-if" aria-label={ui.whatIf}>
      <div class="choices">
        <h2>{ui.whatIf}</h2>
        {(Object.entries(CHOICES) as [Choice, readonly (string | number)[]][]).map(
          ([key, values]) => (
            <label key={key} class={changed.includes(key) ? "changed" : ""}>
              {texts.settings[key]}
              <select
                aria-label={texts.settings[key]}
                value={String(other[key])}
                onChange={({ currentTarget }) => {
                  const value = values.find((one) => String(one) === currentTarget.value);
                  setWanted({ ...wanted, [key]: value });
                }}
              >
                {values.map((value) => (
                  <option key={value} value={String(value)}>
                    {value}
                  </option>
                ))}
              </select>
            </label>
          ),
        )}
      </div>
      <p class="tools">
        <button
          type="button"
          class="main"
          disabled={changed.length === 0 || session.busy}
          onClick={() => void session.compare(other)}
        >
          {ui.compare}
        </button>
        <button
          type="button"
          disabled={changed.length === 0 || now.includes(null) || session.busy}
          onClick={() => {
            setWanted({});
            void session.act(...now.filter((command) => command !== null));
          }}
        >
          {ui.now}
        </button>
        {compares ? (
          <button type="button" onClick={() => void session.compare(null)}>
            {ui.single}
          </button>
        ) : null}
        {compares ? <Difference /> : null}
      </p>
      <Grow />
      <p class="tools">
        <button type="button" onClick={() => text.current?.showModal()}>
          {ui.text}
        </button>
      </p>
      <CourseText dialog={text} />
    </section>
  );
}

/** Shows up to when both sides look the same to a client. */
function Difference() {
  const { session, texts, say } = useShared();
  const [first, second] = session.sides;
  if (first === undefined || second === undefined) return null;
  const at = firstDifference(first.course, second.course);
  if (at === null) return <span class="soft">{texts.ui.same}</span>;
  return (
    <button type="button" class="link" onClick={() => session.go(at)}>
      {say(texts.ui.first, { value: (at / 1_000_000).toFixed(1) })}
    </button>
  );
}

function Grow() {
  const { session, texts, say } = useShared();
  const { ui } = texts;
  const { t } = session.player;
  const frame = session.main.course.frameAt(t);
  if (frame === null) return null;
  const { partitions, lives } = frame;
  const brokers = brokersOf(frame);
  const spare = brokers.find(
    (id) => id > session.main.settings.brokers && lives[`b${id}`] === "down",
  );
  const [first] = partitions;
  const has = first?.replicas.map(({ broker }) => broker) ?? [];
  const next = brokers.find((id) => !has.includes(id) && lives[`b${id}`] === "up");
  const members = Object.values(frame.clients).filter(({ group }) => group === GROUP).length;
  const grow = (label: string, command: string | null) => (
    <button
      type="button"
      disabled={command === null || session.busy}
      onClick={() => void session.act(command as string)}
    >
      + {label}
    </button>
  );
  const member = memberLine(`c${members + 1}`, session.lesson?.stage ?? {});
  const copy =
    next === undefined ? null : `reassign ${TOPIC}-0 ${[...has, next].join(",")} within=0s`;
  return (
    <p class="tools grow-tools" title={GROUP}>
      {grow(ui.addBroker, spare === undefined ? null : `start b${spare}`)}
      {grow(
        ui.addPartition,
        partitions.length >= 4 ? null : `partitions ${TOPIC} ${partitions.length + 1} within=0s`,
      )}
      {grow(ui.addMember, members >= 5 ? null : member)}
      {next === undefined
        ? null
        : grow(say(ui.addReplica, { value: `${TOPIC}-0`, count: next }), copy)}
    </p>
  );
}
