/** The command's exit codes, and their help text. */

export const ExitCode = {
  HELD: 0,
  VIOLATED: 1,
  UNKNOWN: 2,
  NOT_DETERMINISTIC: 3,
  USAGE: 64,
  INTERNAL: 70,
  INTERRUPTED: 130,
} as const;
export type ExitCode = (typeof ExitCode)[keyof typeof ExitCode];

export const EXIT_CODES_HELP = `Exit codes:
  0    everything was tested, and nothing failed
  1    a violation, a failed --fail-on or expect:, or a loss to a known bug
  2    inconclusive: something that you asked for was not tested
  3    two runs of the same trial differed
  64   invalid arguments or input file
  70   internal error
  130  interrupted`;
