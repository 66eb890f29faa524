/** The size of the window that is recorded around a moment. */

export interface WindowLimits {
  /** The time on which the window is centered. */
  readonly focus: number;
  /** Maximum microseconds before and after the focus. */
  readonly before: number;
  readonly after: number;
  /** Maximum number of messages and observations before and after the focus. */
  readonly itemsBefore: number;
  readonly itemsAfter: number;
}

export const DEFAULT_WINDOW: Omit<WindowLimits, "focus"> = {
  before: 6_000_000,
  after: 3_000_000,
  itemsBefore: 6000,
  itemsAfter: 2500,
};
