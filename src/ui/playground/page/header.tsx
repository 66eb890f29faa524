/** The page header: lessons, glossary, language selector and share link. */
import { useRef, useState } from "preact/hooks";
import { LANGUAGES } from "../texts/languages.ts";
import { useShared } from "./context.ts";
import { Words } from "./glossary.tsx";
import { Questions } from "./questions.tsx";

interface Props {
  readonly language: string;
  readonly choose: (code: string) => void;
}

export function Header({ language, choose }: Props) {
  const { texts, session } = useShared();
  const questions = useRef<HTMLDialogElement>(null);
  const words = useRef<HTMLDialogElement>(null);
  const [copied, setCopied] = useState(false);
  const share = () => {
    history.replaceState(null, "", `#${session.link(session.player.t)}`);
    void navigator.clipboard?.writeText(location.href).catch(() => {});
    setCopied(true);
    setTimeout(() => setCopied(false), 1600);
  };
  return (
    <header>
      <p class="brand">
        <strong>kafka-trial</strong> <span>play</span>
      </p>
      <button type="button" onClick={() => questions.current?.showModal()}>
        {texts.ui.questions}
      </button>
      <button type="button" onClick={() => words.current?.showModal()}>
        {texts.ui.words}
      </button>
      <span class="grow" />
      <select
        aria-label="Language"
        value={language}
        onChange={(event) => choose(event.currentTarget.value)}
      >
        {Object.entries(LANGUAGES).map(([code, { language: name }]) => (
          <option key={code} value={code}>
            {name}
          </option>
        ))}
      </select>
      <button type="button" onClick={share}>
        {copied ? texts.ui.copied : texts.ui.share}
      </button>
      <Questions dialog={questions} />
      <Words dialog={words} />
    </header>
  );
}
