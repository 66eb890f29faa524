/** The faults of a rerun, each of which the reader can remove or move. */
import type { JSX } from "preact";
import { parseDuration, SECOND } from "../../../sim/time.ts";
import { describeFault } from "../../../trial/story/format-fault.ts";
import type { Moment, Recording } from "../recording/format.ts";
import { type Changes, replaysPlan } from "./changes.ts";

interface FormProps {
  readonly changes: Changes;
  readonly change: (part: Partial<Changes>) => void;
  /** Reports an invalid input. */
  readonly fail: (words: string) => void;
}

export function FaultLists({
  recording,
  ...form
}: FormProps & { readonly recording: Recording }): JSX.Element {
  const { scenario, plan } = recording.trial;
  const steps = recording.stepTable?.rows.filter(({ isFault }) => isFault) ?? [];
  const written = scenario.faults.flatMap((fault, index) =>
    recording.source !== null && recording.writtenFaults.includes(index)
      ? { index, at: fault.at, description: describeFault(fault) }
      : [],
  );
  const words = new Map(
    recording.faults.map(({ fault, description }) => [JSON.stringify(fault), description]),
  );
  const hasGenerated = scenario.nemesis !== undefined || written.length < scenario.faults.length;
  const showsPlan = hasGenerated || replaysPlan(form.changes, recording);
  const recorded = (showsPlan ? plan.faults : []).map((fault, index) => ({
    index,
    at: fault.at,
    description: words.get(JSON.stringify(fault)) ?? describeFault(fault),
  }));
  return (
    <>
      {steps.length > 0 && (
        <p class="note">
          Every rerun takes the scenario's steps, which have these faults:{" "}
          {steps.map(({ description }) => description).join("; ")}.
        </p>
      )}
      {steps.length + written.length + recorded.length === 0 && (
        <p class="note">No faults in this trial.</p>
      )}
      <FaultList of="written" faults={written} {...form} />
      <FaultList of="recorded" faults={recorded} {...form} />
    </>
  );
}

const TITLES = {
  written: "The scenario's faults, with times from the start of the load",
  recorded: "The faults of the recorded plan, with the timeline's times",
};

interface ListProps extends FormProps {
  readonly of: Changes["faults"];
  readonly faults: readonly (Moment & { readonly index: number })[];
}

function FaultList({ of, faults, changes, change, fail }: ListProps): JSX.Element | null {
  if (faults.length === 0) return null;
  // An edit of one list drops those of the other.
  const { off, moved } = changes.faults === of ? changes : { off: [], moved: [] };
  const edit = (part: Partial<Changes>): void => change({ faults: of, off, moved, ...part });
  return (
    <>
      <p class="note">{TITLES[of]}:</p>
      <ul class="fault-list" aria-label={TITLES[of]}>
        {faults.map(({ index, at: original, description }) => {
          const isOff = off.some((number) => number === index);
          const time = `${(new Map(moved).get(index) ?? original) / SECOND}s`;
          return (
            <li key={index} class={isOff ? "off" : ""}>
              <label>
                <input
                  type="checkbox"
                  checked={!isOff}
                  onChange={() =>
                    edit({
                      off: isOff
                        ? off.filter((number) => number !== index)
                        : [...off, index].sort((a, b) => a - b),
                    })
                  }
                />{" "}
                {description}
              </label>{" "}
              at{" "}
              <input
                size={10}
                aria-label={`When: ${description}`}
                value={time}
                disabled={isOff}
                onChange={({ currentTarget }) => {
                  const at = parseDuration(currentTarget.value);
                  const others = moved.filter(([number]) => number !== index);
                  if (at === null) {
                    fail(`expected a time such as 12.3s, found "${currentTarget.value}"`);
                    currentTarget.value = time;
                  } else edit({ moved: at === original ? others : [...others, [index, at]] });
                }}
              />
            </li>
          );
        })}
      </ul>
    </>
  );
}
