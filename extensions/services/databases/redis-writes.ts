/** Decides whether a Redis command has written, in the same way for the embedded and the real server. */

export const SCRIPTS = ["eval", "evalsha", "fcall"];

/**
 * Their reply does not count changes. It is a number of new fields, a new or previous value, or the size of a
 * result that replaces a key.
 */
const ALWAYS_WRITES =
  /^(hset|getset|setbit|append|bitop|(in|de)cr(by)?|hincrby|\w+store|sort|georadius\w*)$/;

/**
 * True if a write command has written although its reply is zero or nil, which otherwise means that it
 * changed nothing. Storing the value that a key already has is a write too. Any script may have written.
 */
export function writesDespiteEmptyReply(command: readonly string[]): boolean {
  const [name = "", , ...args] = command.map((word) => word.toLowerCase());
  if (name === "set") {
    // With GET, nil means that the key was new, which stops only XX.
    const options = args.slice(1);
    return options.includes("get") && !options.includes("xx");
  }
  if (name === "zadd" || name === "geoadd") {
    // The reply leaves out updated members, unless an option rules them out or reports them.
    const firstNumber = args.findIndex((word) => !/^(nx|xx|gt|lt|ch|incr)$/.test(word));
    return !args.slice(0, firstNumber).some((option) => /^(nx|ch|incr)$/.test(option));
  }
  return ALWAYS_WRITES.test(name) || SCRIPTS.includes(name);
}
