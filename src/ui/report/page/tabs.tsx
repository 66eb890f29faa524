/** The tabs of a trial's report. */
import type { ComponentChildren, JSX } from "preact";
import { TABS, type Tab } from "./view-state.ts";

const LABELS: { readonly [T in Tab]: string } = {
  cause: "Cause",
  record: "Record",
  messages: "Messages",
  search: "Search",
  run: "Run again",
  compare: "Compare",
};

const STEPS: { readonly [key: string]: number } = { ArrowLeft: -1, ArrowRight: 1 };

interface TabsProps {
  readonly tab: Tab;
  readonly onTab: (tab: Tab) => void;
  readonly children: ComponentChildren;
}

export function Tabs({ tab, onTab, children }: TabsProps): JSX.Element {
  const step = (from: Tab, { key, altKey, metaKey }: KeyboardEvent): void => {
    const by = STEPS[key];
    if (by === undefined || altKey || metaKey) return;
    const next = TABS.at((TABS.indexOf(from) + by) % TABS.length) as Tab;
    onTab(next);
    document.getElementById(`tab-${next}`)?.focus();
  };
  return (
    <section class="panel" aria-label="Details">
      <div class="tabs" role="tablist">
        {TABS.map((id) => (
          <button
            key={id}
            id={`tab-${id}`}
            type="button"
            role="tab"
            aria-selected={tab === id}
            aria-controls="tab-panel"
            onClick={() => onTab(id)}
            onKeyDown={(event) => step(id, event)}
          >
            {LABELS[id]}
          </button>
        ))}
      </div>
      <div id="tab-panel" role="tabpanel" aria-labelledby={`tab-${tab}`}>
        {children}
      </div>
    </section>
  );
}
