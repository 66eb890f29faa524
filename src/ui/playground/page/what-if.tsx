/**
 * The settings in force. The learner can start a cluster with others, change them now, or replay with them
 * side by side. The panel also adds brokers, partitions and consumers.
 */
import { useRef } from "preact/hooks";
import type { Frame } from "../engine/tape.ts";
import { firstDifference } from "../state/difference.ts";
import {
  CHOICES,
  type Choice,
  chosen,
  GROUP,
  MOST_BROKERS,
  memberLine,
  PRODUCER,
  SETTING_NAMES,
  type Stage,
  settingsProblem,
  TOPIC,
} from "../state/settings.ts";
import { problemWords } from "../texts/wording.ts";
import { useShared } from "./context.ts";
import { CourseText } from "./course-text.tsx";
import { settingLabel } from "./side-name.ts";
import { showBoard } from "./step-parts.tsx";

const MOST_PARTITIONS = 4;
const MOST_MEMBERS = 5;

/** Returns the command that changes a setting at runtime, or null if it requires a restart. */
function changeNow(key: Choice, value: string | number | undefined): string | null {
  if (key === "acks") return `alter ${PRODUCER} acks=${value}`;
  if (key === "min") return `alter ${TOPIC} min.insync.replicas=${value} within=0s`;
  return null;
}

export function WhatIf() {
  const { session, texts } = useShared();
  const { frame, lesson } = session;
  const title = lesson === null ? texts.ui.ownCluster : texts.ui.whatIf;
  return (
    <section class="what-if" aria-label={title}>
      <h2>{title}</h2>
      {frame === null ? null : <Choices frame={frame} />}
      {session.place.versus === null ? null : <Comparison />}
    </section>
  );
}

export function MoreActions() {
  const { session, texts } = useShared();
  const text = useRef<HTMLDialogElement>(null);
  const { frame } = session;
  return (
    <div class="what-if">
      {frame === null ? null : <Grow frame={frame} />}
      <p class="tools">
        <button type="button" class="as-text" onClick={() => text.current?.showModal()}>
          {texts.ui.text}
        </button>
      </p>
      <CourseText dialog={text} />
    </div>
  );
}

function Choices({ frame: { settings: inForce, partitions } }: { readonly frame: Frame }) {
  const { session, texts, say } = useShared();
  const { ui } = texts;
  const { lesson, place } = session;
  const { wanted } = place;
  const changed = SETTING_NAMES.filter(
    (key) => String(wanted[key] ?? inForce[key]) !== inForce[key],
  );
  const versus = chosen((key) => (changed.includes(key) ? String(wanted[key]) : null));
  const select = (name: Choice, value: string): void => {
    const own = value === inForce[name] ? null : value;
    session.show({ wanted: chosen((key) => (key === name ? own : String(versus[key]))) });
  };
  const shown = { ...place.settings, ...chosen((key) => inForce[key]), ...versus };
  const problem = changed.length === 0 ? null : settingsProblem(shown, lesson?.stage, versus);
  const now = changed.map((key) => changeNow(key, wanted[key]));
  const button = (label: string, isOn: boolean, apply: () => Promise<void>, isMain: boolean) => (
    <button
      type="button"
      class={isMain ? "main" : ""}
      disabled={!isOn || problem !== null}
      onClick={() =>
        void apply().then(() => {
          session.show({ wanted: {} });
          showBoard();
        })
      }
    >
      {label}
    </button>
  );
  const capped = partitions.find(
    ({ topic, minIsr }) => topic === TOPIC && minIsr < Number(inForce.min),
  );
  const canChange = changed.length > 0 && !now.includes(null);
  return (
    <>
      <div class="choices">
        {SETTING_NAMES.map((key) => (
          <label key={key} class={changed.includes(key) ? "changed" : ""}>
            {texts.settings[key]}
            <select
              aria-label={texts.settings[key]}
              name={key}
              value={String(wanted[key] ?? inForce[key])}
              onChange={({ currentTarget }) => select(key, currentTarget.value)}
            >
              {[...new Set([...CHOICES[key].map(String), inForce[key]])].map((value) => (
                <option key={value} value={value}>
                  {settingLabel(value)}
                </option>
              ))}
            </select>
          </label>
        ))}
      </div>
      {capped === undefined ? null : <p class="soft">{say(ui.capped, { count: capped.minIsr })}</p>}
      <p class={problem === null ? "soft" : "problem"} role="status">
        {problem !== null ? problemWords(texts, problem) : changed.length > 0 ? ui.notInForce : ""}
      </p>
      <p class="tools">
        {lesson === null ? button(ui.startCluster, true, () => session.start(shown), true) : null}
        {button(ui.compare, changed.length > 0, () => session.compare(versus), lesson !== null)}
        {button(ui.now, canChange, () => session.act(...now.filter((one) => one !== null)), false)}
      </p>
    </>
  );
}

/** Shows up to when both sides look the same to a client. */
function Comparison() {
  const { session, texts, say } = useShared();
  const [first, second] = session.runs.live.filter(({ course }) => course.frames.length > 0);
  const at = first && second && firstDifference(first.course, second.course);
  return (
    <p class="tools">
      <button type="button" onClick={() => void session.compare(null)}>
        {texts.ui.single}
      </button>
      {at === null ? <span class="soft">{texts.ui.same}</span> : null}
      {at == null ? null : (
        <button type="button" class="link" onClick={() => session.go(at)}>
          {say(texts.ui.first, { value: (at / 1_000_000).toFixed(1) })}
        </button>
      )}
    </p>
  );
}

function addBroker({ brokers }: Frame): string | null {
  const ids = Array.from({ length: MOST_BROKERS }, (_, i) => i + 1);
  const spare = ids.find((id) => !brokers.includes(id));
  return spare === undefined ? null : `start b${spare}`;
}

function addPartition({ settings }: Frame): string | null {
  const length = Number(settings.partitions);
  return length >= MOST_PARTITIONS ? null : `partitions ${TOPIC} ${length + 1} within=0s`;
}

function addMember({ clients }: Frame, stage: Stage = {}): string | null {
  const { length } = Object.values(clients).filter(({ group }) => group === GROUP);
  return length >= MOST_MEMBERS ? null : memberLine(`c${length + 1}`, stage);
}

function Grow({ frame }: { readonly frame: Frame }) {
  const { session, texts, say } = useShared();
  const { ui } = texts;
  const has =
    frame.partitions.find(({ topic }) => topic === TOPIC)?.replicas.map(({ broker }) => broker) ??
    [];
  const next = frame.registered.find((id) => !has.includes(id) && frame.lives[`b${id}`] === "up");
  const grow = (label: string, command: (current: Frame) => string | null) => (
    <button
      type="button"
      disabled={command(frame) === null}
      onClick={() => void session.act(command)}
    >
      + {label}
    </button>
  );
  const copy = () => `reassign ${TOPIC}-0 ${[...has, next].join(",")} within=0s`;
  return (
    <p class="tools grow-tools">
      {grow(ui.addBroker, addBroker)}
      {grow(ui.addPartition, addPartition)}
      {grow(ui.addMember, (current) => addMember(current, session.lesson?.stage))}
      {next === undefined
        ? null
        : grow(say(ui.addReplica, { value: `${TOPIC}-0`, count: next }), copy)}
    </p>
  );
}
