/**
 * How every command that we print or run starts. Without `--no`, npx would fetch an unrelated package if ours is
 * not installed. Without `--`, it would take our flags for its own.
 */
export const TRIAL_COMMAND: string = "npx --no -- trial";
