/** The forms of each command that the embedded Redis implements. Any other is inconclusive. */
import { RedisError } from "../redis-protocol.ts";

/** The real server would behave differently. The message continues the sentence "The embedded engine ...". */
export class Unsupported extends RedisError {}

const LIMIT = "( LIMIT # #)";
const TRIM = "( (MAXLEN|MINID)( [~=])? _)";
const EXPIRY = "( (EX|PX|EXAT|PXAT) [1-9]\\d*)";

/** Commands, and a pattern for their arguments: `_` is any argument, and `#` is an integer. */
const FORMS: readonly (readonly [commands: string, pattern: string])[] = [
  ["DBSIZE TIME QUIT MULTI EXEC DISCARD UNWATCH READONLY", ""],
  ["GET GETDEL TYPE KEYS TTL PTTL PERSIST INCR DECR STRLEN HGETALL HLEN HKEYS HVALS LLEN", " _"],
  ["SMEMBERS SCARD SPOP SRANDMEMBER ZCARD XLEN ECHO SELECT", " _"],
  ["RENAME SETNX GETSET INCRBY DECRBY APPEND HGET HEXISTS LINDEX LPOS RPOPLPUSH", " _ _"],
  ["SISMEMBER ZSCORE ZRANK ZREVRANK PUBLISH", " _ _"],
  ["HSETNX HINCRBY LRANGE LSET LREM LTRIM ZINCRBY ZCOUNT ZREMRANGEBYSCORE BRPOPLPUSH", " _ _ _"],
  ["DEL UNLINK EXISTS MGET SINTER SDIFF SUNION WATCH SUBSCRIBE PSUBSCRIBE AUTH", "( _)+"],
  ["HMGET HDEL LPUSH RPUSH LPUSHX RPUSHX SADD SREM SMISMEMBER ZREM XDEL", " _( _)+"],
  ["BLPOP BRPOP BZPOPMIN BZPOPMAX", "( _)+ [\\d.]+"],
  ["UNSUBSCRIBE PUNSUBSCRIBE INFO", "( _)*"],
  ["PING", "( _)?"],
  ["HELLO", "( [23]( AUTH _ _)?( SETNAME _)?)?"],
  ["CLIENT", " (ID|SETNAME _|SETINFO _ _|MAINT_NOTIFICATIONS( _)*)"],
  ["FLUSHDB FLUSHALL", "( A?SYNC)?"],
  ["SCAN", " 0( MATCH _| COUNT #)*"],
  ["EXPIRE PEXPIRE EXPIREAT PEXPIREAT", " _ _( NX| XX| GT| LT)?"],
  ["SET", ` _ _( GET)?(( NX| XX)?(${EXPIRY}| KEEPTTL)?|(${EXPIRY}| KEEPTTL)( NX| XX))( GET)?`],
  ["SETEX PSETEX", " _ [1-9]\\d* _"],
  ["GETEX", ` _(${EXPIRY}| PERSIST)?`],
  ["MSET", "( _ _)+"],
  ["INCRBYFLOAT", " _ _"],
  ["HSET HMSET", " _( _ _)+"],
  ["LPOP RPOP ZPOPMIN ZPOPMAX", " _( \\d+)?"],
  ["LMOVE", " _ _( LEFT| RIGHT){2}"],
  ["BLMOVE", " _ _( LEFT| RIGHT){2} _"],
  ["ZADD", " _( NX|( XX)?( GT| LT)?)( CH)?( -?[\\d.]+(E[+-]?\\d+)? _)+"],
  ["ZRANGE", ` _( # #( REV| WITHSCORES)*| _ _( REV)? BYSCORE( REV| WITHSCORES|${LIMIT})*)`],
  ["ZREVRANGE", " _ # #( WITHSCORES)?"],
  ["ZRANGEBYSCORE ZREVRANGEBYSCORE", ` _ _ _( WITHSCORES|${LIMIT})*`],
  ["ZREMRANGEBYRANK", " _ # #"],
  ["XADD", ` _${TRIM}? (\\*|[\\d-]+)( _ _)+`],
  ["XTRIM", ` _${TRIM}`],
  ["XRANGE XREVRANGE", " _ _ _( COUNT #)?"],
  ["XREAD", "( COUNT #| BLOCK #)* STREAMS( _ _)+"],
  ["EVAL EVALSHA", " _ \\d+( _)*"],
  ["SCRIPT", " (LOAD _|EXISTS( _)+|FLUSH( A?SYNC)?)"],
];

const PATTERNS = new Map(
  FORMS.flatMap(([commands, pattern]) => {
    const source = pattern.replace(/(?<![A-Z])_/g, "\\S+").replaceAll("#", "-?\\d+");
    return commands.split(" ").map((name) => [name, new RegExp(`^${source}$`, "i")] as const);
  }),
);

/** No option or number is longer than this, so longer arguments are only data. */
const LONGEST_OPTION = 45;

/** Throws Unsupported unless the embedded engine implements this form of the command. */
export function checkSignature(name: string, args: readonly string[]): void {
  const pattern = PATTERNS.get(name);
  if (pattern === undefined) throw new Unsupported(`has no command ${name}`);
  const parts = args.map((one) =>
    one.length > LONGEST_OPTION || !/^[!-~]+$/.test(one) ? "..." : one,
  );
  if (pattern.test(["", ...parts].join(" "))) return;
  throw new Unsupported(`does not implement ${[name, ...parts.slice(0, 8)].join(" ")}`);
}
