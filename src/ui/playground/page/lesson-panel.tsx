/** Shows a lesson as steps of predict, try and explain, or free play if there is no lesson. */

import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import { LESSONS } from "../lessons/lessons.ts";
import { actWords } from "../state/acts.ts";
import type { Progress } from "../state/progress.ts";
import { useShared } from "./context.ts";
import { Guesses, OffPath, Result, StepButton, useGuess } from "./step-parts.tsx";
import { useNextFocus } from "./use-focus.ts";
import { WhatIf } from "./what-if.tsx";

/** True if reports are published next to the page. */
const HAS_REPORTS = document.documentElement.dataset["reports"] !== undefined;

export function LessonPanel() {
  const dock = useNextFocus();
  const { session, texts } = useShared();
  const { lesson, progress } = session;
  if (lesson === null) {
    return (
      <section class="lesson">
        <h1>{texts.ui.title}</h1>
        <p>{texts.ui.freeSays}</p>
        <WhatIf />
        <p class="soft keys">{texts.ui.keys}</p>
      </section>
    );
  }
  const words = texts.lessons[lesson.id];
  const place = LESSONS.indexOf(lesson);
  const done = progress.step >= lesson.steps.length;
  return (
    <section class="lesson">
      <p class="soft">
        {place + 1} / {LESSONS.length}
      </p>
      <h1>{words?.title}</h1>
      <p>{words?.intro}</p>
      <div class="dock" ref={dock}>
        {progress.isOffPath ? <OffPath /> : null}
        <ol class="steps">
          {lesson.steps.map((_, i) => (
            <Step key={i} number={i} progress={progress} />
          ))}
        </ol>
        {done ? <Ending next={LESSONS[place + 1]?.id ?? null} /> : null}
      </div>
    </section>
  );
}

function Step({ number, progress }: { readonly number: number; readonly progress: Progress }) {
  const { session, texts, say } = useShared();
  const { lesson } = session;
  const { step, isOffPath } = progress;
  const words = texts.lessons[lesson?.id ?? ""]?.steps[number];
  const { acts = [], right } = lesson?.steps[number] ?? {};
  const answers = words?.answers ?? {};
  const guess = useGuess(number, answers);
  if (words === undefined) return null;
  const isNow = number === step && !isOffPath;
  const isDone = number < step && !isOffPath;
  const asks = right !== undefined && guess === undefined;
  return (
    <li class={isNow ? "now" : !isDone ? "later" : number < step - 1 ? "done" : "done last"}>
      <p>{words.do}</p>
      {isNow && asks ? <Guesses step={number} answers={answers} /> : null}
      {isNow && guess !== undefined ? (
        <p class="soft">{say(texts.ui.youSaid, { value: answers[guess] })}</p>
      ) : null}
      {isNow && !asks ? (
        <StepButton
          step={number}
          label={acts.map(([, command]) => actWords(texts, command)).join(" · ")}
        />
      ) : null}
      {isDone ? (
        <Result step={number} answers={answers} right={right} description={words.then} />
      ) : null}
    </li>
  );
}

function Ending({ next }: { readonly next: string | null }) {
  const { session, texts, say } = useShared();
  const { story, scenario } = session.lesson ?? {};
  return (
    <div class="ending">
      {next === null ? null : (
        <button type="button" class="main" onClick={() => void session.ask(next)}>
          {say(texts.ui.next, { value: texts.lessons[next]?.title })}
        </button>
      )}
      <p class="soft">
        {story === undefined ? null : (
          <>
            {say(texts.ui.deeper, { value: "" })}
            <button type="button" class="link" onClick={() => void session.ask(`story-${story}`)}>
              {texts.stories[story]?.title}
            </button>
          </>
        )}
      </p>
      <p class="soft">
        {scenario === undefined ? null : (
          <>
            {say(texts.ui.trial, { value: "" })}
            {HAS_REPORTS ? (
              <a href={`${scenario}.html`}>{scenario}</a>
            ) : (
              <code>
                {TRIAL_COMMAND} view {scenario} --seed 1
              </code>
            )}
          </>
        )}
      </p>
    </div>
  );
}
