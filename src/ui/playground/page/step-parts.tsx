/** The parts that lessons and stories share: the question, its verdict, and the way back to the path. */
import type { Answers } from "../texts/texts.ts";
import { useShared } from "./context.ts";

interface QuestionProps {
  readonly step: number;
  readonly answers: Answers;
}

export function Guesses({ step, answers }: QuestionProps) {
  const { session, texts } = useShared();
  return (
    <fieldset class="guesses">
      <legend>{texts.ui.guess}</legend>
      {Object.entries(answers).map(([id, answer]) => (
        <button key={id} type="button" data-answer={id} onClick={() => session.guess(step, id)}>
          {answer}
        </button>
      ))}
    </fieldset>
  );
}

/** Returns the learner's answer, unless there is none or the link has an unknown one. */
export function useGuess(step: number, answers: Answers): string | undefined {
  const guess = useShared().session.place.guesses[step];
  return guess !== undefined && Object.hasOwn(answers, guess) ? guess : undefined;
}

/** A step's outcome, after the verdict on the learner's answer if there was one. */
export function Result({
  step,
  answers,
  right,
  description,
}: QuestionProps & { readonly right: string | undefined; readonly description: string }) {
  const { texts, say } = useShared();
  const guess = useGuess(step, answers);
  const isRight = guess === right;
  return (
    <p class="result">
      {guess === undefined ? null : (
        <strong class={isRight ? "good" : "bad"}>
          {isRight ? `✓ ${texts.ui.right}` : `✗ ${texts.ui.wrong}`}{" "}
        </strong>
      )}
      {description}
      {right === undefined ? null : (
        <span class="answer" data-answer={right}>
          {say(texts.ui.answer, { value: answers[right] })}
        </span>
      )}
    </p>
  );
}

/** On a phone, and in a comparison, the board is not beside the buttons that change it. */
export function showBoard(): void {
  const isApart =
    matchMedia("(max-width: 900px)").matches || document.querySelector("main.wide") !== null;
  if (isApart) document.querySelector(".stage")?.scrollIntoView({ behavior: "smooth" });
}

export function StepButton({ step, label }: { readonly step: number; readonly label: string }) {
  const { session } = useShared();
  const run = () => {
    showBoard();
    void session.doStep(step);
  };
  const { playing, stopAt } = session.player;
  return (
    <button
      type="button"
      class="main"
      disabled={playing && (stopAt !== null || session.busy)}
      onClick={run}
    >
      {label}
    </button>
  );
}

export function OffPath() {
  const { session, texts } = useShared();
  return (
    <div class="off-path" role="status">
      <p>{texts.ui.offPath}</p>
      <button type="button" class="main" onClick={() => void session.returnToPath()}>
        {texts.ui.backToPath}
      </button>
    </div>
  );
}
