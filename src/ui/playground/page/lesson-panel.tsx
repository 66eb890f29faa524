/** Shows a lesson as steps of predict, try and explain, or free play if there is no lesson. */

import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import { LESSONS } from "../lessons/lessons.ts";
import { actWords } from "../state/acts.ts";
import { useShared } from "./context.ts";
import { useNextFocus } from "./use-focus.ts";

/** True if reports are published next to the page. */
const HAS_REPORTS = document.documentElement.dataset["reports"] !== undefined;

export function LessonPanel() {
  const dock = useNextFocus();
  const { session, texts } = useShared();
  const { lesson } = session;
  if (lesson === null) {
    return (
      <section class="lesson">
        <h1>{texts.ui.title}</h1>
        <p>{texts.ui.freeSays}</p>
        <p class="soft">{texts.ui.keys}</p>
      </section>
    );
  }
  const words = texts.lessons[lesson.id];
  const place = LESSONS.indexOf(lesson);
  const done = session.step >= lesson.steps.length;
  return (
    <section class="lesson">
      <p class="soft">
        {place + 1} / {LESSONS.length}
      </p>
      <h1>{words?.title}</h1>
      <p>{words?.intro}</p>
      <div class="dock" ref={dock}>
        <ol class="steps">
          {lesson.steps.map((_, i) => (
            <Step key={i} number={i} />
          ))}
        </ol>
        {done ? <Ending next={LESSONS[place + 1]?.id ?? null} /> : null}
      </div>
    </section>
  );
}

function Step({ number }: { readonly number: number }) {
  const { session, texts } = useShared();
  const { lesson, step } = session;
  const words = lesson === null ? undefined : texts.lessons[lesson.id]?.steps[number];
  const isNow = number === step;
  if (words === undefined) return null;
  return (
    <li class={isNow ? "now" : number < step - 1 ? "done" : number < step ? "done last" : "later"}>
      <p>{words.do}</p>
      {isNow ? <Task number={number} answers={words.answers ?? []} /> : null}
      {number < step ? <Result number={number} description={words.then} /> : null}
    </li>
  );
}

/** On a phone the board is below the lesson, so scroll it into view. */
export function showBoard(): void {
  const stage = document.querySelector(".stage");
  if (matchMedia("(max-width: 900px)").matches) stage?.scrollIntoView({ behavior: "smooth" });
}

/** Shows the question, if there is one, and then the button that runs the step. */
function Task({
  number,
  answers,
}: {
  readonly number: number;
  readonly answers: readonly string[];
}) {
  const { session, texts, say } = useShared();
  const guess = session.guesses[number];
  if (answers.length > 0 && guess === undefined) {
    return (
      <fieldset class="guesses">
        <legend>{texts.ui.guess}</legend>
        {answers.map((answer, i) => (
          <button key={answer} type="button" onClick={() => session.guess(i)}>
            {answer}
          </button>
        ))}
      </fieldset>
    );
  }
  const { acts = [] } = session.lesson?.steps[number] ?? {};
  const label = acts.map(([, command]) => actWords(texts, command)).join(" · ");
  return (
    <>
      {guess === undefined ? null : (
        <p class="soft">{say(texts.ui.youSaid, { value: answers[guess] })}</p>
      )}
      <button
        type="button"
        class="main"
        disabled={session.busy || session.player.playing}
        onClick={() => {
          showBoard();
          void session.doStep();
        }}
      >
        {label}
      </button>
    </>
  );
}

function Result({
  number,
  description,
}: {
  readonly number: number;
  readonly description: string;
}) {
  const { session, texts } = useShared();
  const right = session.lesson?.steps[number]?.right;
  const guess = session.guesses[number];
  const isRight = guess === right;
  return (
    <p class="result">
      {right === undefined || guess === undefined ? null : (
        <strong class={isRight ? "good" : "bad"}>
          {isRight ? `✓ ${texts.ui.right}` : `✗ ${texts.ui.wrong}`}{" "}
        </strong>
      )}
      {description}
    </p>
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
