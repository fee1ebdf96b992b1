import { createHash } from "node:crypto";

/**
 * Runs one step for each lock key. Its arguments for `release` and `inspect`:
 *   KEYS[i], ARGV[i]   lock key, value of the attempt
 * For `acquire`, `extend` and `mark`, which are votes:
 *   KEYS[1]            key of the seat (see `takeSeat`)
 *   ARGV[1]            the seat that the client knows
 *   ARGV[2]            the number of evicted keys when the seat was taken; '' when the script need not or cannot look.
 *                      Without OBJECT: the fingerprint of the seat, a space, and that number.
 *   ARGV[3]            the longest lease of all clients, milliseconds; 0 when it is not limited
 *   KEYS[i+1]          lock key
 *   ARGV[2i+2], [2i+3] value of the attempt, lease in milliseconds; for `mark`, the scheduled time in place of the lease
 * The answer has one element for each lock key. For one key it is that element alone:
 *   1                  done
 *   2                  `acquire`: the value was there already
 *   0                  no such key
 *   {holder, pttl}     another value is there, with its remaining milliseconds (-1: without TTL)
 *   {'', message}      Redis refused a command (WRONGTYPE, OOM, NOPERM ...), and nothing was changed
 *
 * Locks are plain strings with a TTL, as `SET key value NX PX lease` writes them. So other Redlock clients can use the same keys.
 */
const forEachKey = (step: { mine: string; held?: string; first?: string }, isVote = false) => `
local out = {}
for i = ${isVote ? 2 : 1}, #KEYS do
  local key, value = KEYS[i], ARGV[${isVote ? "2 * i" : "i"}]
  local answer
  ${step.first ?? ""}
  if not answer then
    local holder = redis.pcall('GET', key)
    if holder == value then
      ${step.mine}
    elseif not holder then
      answer = 0
    elseif type(holder) == 'table' then
      answer = {'', holder.err}
    else
      local left = redis.call('PTTL', key)
      ${step.held ?? ""}
      answer = {holder, left}
    end
    if type(answer) == 'table' and answer.err then answer = {'', answer.err} end
  end
  out[#out + 1] = answer
end
return #out == 1 and out[1] or out`;

/**
 * Where scripts may not call OBJECT, the fingerprint `PROCESS/SIZE` of a seat shows that it was copied or loaded.
 * - The process is the run ID, which changes at a restart, and the replication ID, which changes when a replica becomes a master.
 * - The size of the seat in memory changes with its encoding, so it shows older data that were loaded into the running process.
 *   It is '' where scripts may not call MEMORY USAGE.
 */
const FINGERPRINT = `
local function processOf()
  local server, replication = redis.pcall('INFO', 'server'), redis.pcall('INFO', 'replication')
  local run = type(server) == 'string' and string.match(server, 'run_id:(%w+)')
  local history = type(replication) == 'string' and string.match(replication, 'master_replid:(%w+)')
  return run and history and run .. '.' .. history
end
local function sizeOf(key)
  local size = redis.pcall('MEMORY', 'USAGE', key)
  return type(size) == 'number' and tostring(size) or ''
end`;

/** A vote counts only on a server that still has the seat. */
const CHECK_SEAT = `
local lost = redis.call('GET', KEYS[1]) ~= ARGV[1]
local evicted = ARGV[2]
if evicted == '' or tonumber(evicted) then
  lost = lost or redis.call('OBJECT', 'ENCODING', KEYS[1]) ~= 'raw'
else
  ${FINGERPRINT}
  local process, size
  process, size, evicted = string.match(evicted, '^(%S+)/(%d*) (%d*)$')
  lost = lost or processOf() ~= process or size ~= '' and sizeOf(KEYS[1]) ~= size
end
lost = lost or evicted ~= '' and string.match(redis.call('INFO', 'stats'), 'evicted_keys:(%d+)') ~= evicted
if lost then return redis.error_reply('SEAT the server may have lost votes') end`;

/** Never makes the time shorter: the client may not hear of it, and still rely on the longer one. */
const RENEW = `answer = 1
      local lease = tonumber(ARGV[2 * i + 1])
      if redis.call('PTTL', key) < lease then answer = redis.pcall('PEXPIRE', key, lease) end`;

/**
 * A lock with more time left than the longest lease shows that the clock of the server was set back. Locks of other libraries may be
 * longer, so only the values that `acquire` makes count.
 */
const CAP = `local most = tonumber(ARGV[3])
    if most > 0 and left > most and string.find(holder, ':%d+/%x+-%x+-%x+-%x+-%x+$') then
      redis.call('PEXPIRE', key, most)
    end`;

/** The last token of a lock stays for so long after the clock of the server has passed it, ms. */
const TOKEN_KEPT_MS = 60_000;
/** A token that is further ahead of the clock stays no longer, or one wrong clock would fill the memory, ms. */
const TOKEN_AHEAD_MS = 86_400_000;

/**
 * A node votes on a scheduled time for so long after it, ms. A later release must not raise it, because the marks of this one would
 * expire while its callers still get votes.
 */
export const MOST_LATE_MS = 3_600_000;
/** A mark outlives the last vote on its time by a minute, in case the clock of the server is set back. */
export const MARK_MS = MOST_LATE_MS + 60_000;
/** A caller waits for a scheduled time that is so far ahead, ms. */
export const MOST_EARLY_MS = 60_000;

/**
 * Sets the mark of a scheduled time, from that time on and until `MOST_LATE_MS` after it, both by the clock of the server.
 *
 * The first bound is for a caller whose clock is fast. If it got its vote on 03:00:00 at 02:59:50, a server that restarted at
 * 02:59:55 would seem to know all about that time, and vote again.
 */
const MARK = `local age = now - tonumber(ARGV[2 * i + 1])
  if age < -${MOST_EARLY_MS} then
    answer = {'', 'CLOCK by its clock, the scheduled time is over a minute ahead; run NTP on both machines'}
  elseif age < 0 then
    answer = {'', 'EARLY by its clock, the scheduled time has not come'}
  elseif age >= ${MOST_LATE_MS} then
    answer = {'', 'CLOCK by its clock, the scheduled time is over an hour ago; run NTP on both machines'}
  else
    local set = redis.pcall('SET', key, value, 'NX', 'PX', ${MARK_MS})
    if set then answer = set.err and {'', set.err} or 1 end
  end`;

const NOW_MS = `
local time = redis.call('TIME')
local now = time[1] * 1000 + time[2] / 1000`;

/**
 * Since when the server has lost no data: its time at the first look at this seat while the list was in force. If that look has
 * not stored it, as on a full server, a later one does. A new fingerprint counts as a new seat, because the data may have been
 * loaded. `since` is '' if the time is not known.
 */
const SINCE = `
local since, wait = '', redis.call('PTTL', KEYS[2])
if wait ~= -1 then
  local current = seat .. ' ' .. (redis.call('GET', KEYS[4]) or '')
  local stored, of = string.match(redis.call('GET', KEYS[5]) or '', '^(%S+) (.*)$')
  local time = of ~= current and redis.pcall('TIME')
  if not time then
    since = stored
  elseif not time.err then
    since = string.format('%.3f', time[1] * 1000 + time[2] / 1000)
    redis.pcall('SET', KEYS[5], since .. ' ' .. current)
  end
end`;

const sources = {
  acquire:
    CHECK_SEAT +
    forEachKey(
      {
        first: `local set = redis.pcall('SET', key, value, 'NX', 'PX', ARGV[2 * i + 1])
  if set then answer = set.err and {'', set.err} or 1 end`,
        mine: `${RENEW}
      if answer == 1 then answer = 2 end`,
        held: CAP,
      },
      true,
    ),
  extend: CHECK_SEAT + forEachKey({ mine: RENEW }, true),
  mark: CHECK_SEAT + NOW_MS + forEachKey({ first: MARK, mine: "answer = 1" }, true),
  release: forEachKey({ mine: "answer = redis.pcall('DEL', key)" }),
  inspect: forEachKey({ mine: "answer = 1" }),
  /**
   * Gives this server a seat. A server votes only with a seat, and loses it with its data:
   * - The seat is a number that was appended to. Redis keeps it as 'raw' text until it is copied or loaded, and then as 'int'. So a
   *   restart, a replica and a copy have no seat, whatever their data say.
   * - A new seat waits until all votes that may be forgotten have ended.
   * - A client without OBJECT compares the seat's fingerprint instead. A seat without one is from a client with OBJECT, and may have
   *   been loaded since. It gets one and waits again, but keeps its number, so that the clients which know it go on voting.
   *
   *   KEYS[1]   seat: a random number
   *   KEYS[2]   exists while the seat waits, and says for how long, milliseconds
   *   KEYS[3]   what the seat is for: the list of nodes, the epoch of the master, and the number of evicted keys
   *   KEYS[4]   a seat and its fingerprint; only clients without OBJECT use it
   *   KEYS[5]   since when the server has had its seat, and that seat
   *   ARGV[1]   name of our list of nodes
   *   ARGV[2]   name of the list that it replaces; '' for none
   *   ARGV[3]   epoch of the master, from Sentinel; '-' without Sentinel
   *   ARGV[4]   a new random number
   *   ARGV[5]   how long a new seat waits, milliseconds
   *   ARGV[6]   0: only a server of our list may get a seat; 1: any server but those of unknown lists; 2: and our list is in force
   * Returns the seat ('' for none), its list, its number of evicted keys ('' when scripts cannot read it), its wait (-2: none,
   * -1: until our list is in force), its fingerprint ('' with OBJECT), since when it has lost no data, and why the server refuses
   * new keys, if it does.
   */
  takeSeat: `${FINGERPRINT}
local seat = redis.call('GET', KEYS[1]) or ''
local about = seat ~= '' and redis.call('GET', KEYS[3]) or ''
local list, epoch, evicted = string.match(about, '^(%S+) (%S+) (%d+)$')
local mine = list == ARGV[1]
local stats = redis.pcall('INFO', 'stats')
if type(stats) == 'table' then
  -- Redis Cloud and Redis Enterprise have no INFO in scripts. A missing right stays an error.
  if not string.find(stats.err, 'not allowed') and not string.find(stats.err, '[Uu]nknown') then return stats end
  stats = ''
end
local counted = string.match(stats, 'evicted_keys:(%d+)')
local now = counted or '0'
local encoding = redis.pcall('OBJECT', 'ENCODING', KEYS[1])
local process = type(encoding) == 'table' and processOf()
if type(encoding) == 'table' and not process then
  return redis.error_reply('NOCOMMAND scripts cannot detect a failover: they may not call OBJECT, and get no run_id and master_replid from INFO; allow +object|encoding')
end
local ms, stage = tonumber(ARGV[5]), tonumber(ARGV[6])
local isUnknown = list and not mine and list ~= ARGV[2]
if isUnknown or not mine and stage == 0 then return {seat, list or '', counted or '', -2, '', ''} end
local left = mine and redis.call('PTTL', KEYS[2]) or -1
local kept = mine and epoch == ARGV[3] and evicted == now
local size, isAdopted = '', false
if process then
  local of, oldProcess, oldSize = string.match(redis.call('GET', KEYS[4]) or '', '^(%d+) (%S+)/(%d*)$')
  isAdopted = of ~= seat
  -- Only some clients may have the right to read the size.
  if oldSize ~= '' then size = sizeOf(KEYS[1]) end
  kept = kept and (isAdopted or process == oldProcess and (size == '' or size == oldSize))
else
  kept = kept and encoding == 'raw'
end
local inForce = stage == 2 or left ~= -1
if not kept then
  seat = ARGV[4]
  redis.call('SET', KEYS[2], ms)
  redis.call('SET', KEYS[3], table.concat({ARGV[1], ARGV[3], now}, ' '))
  redis.call('SET', KEYS[1], seat)
  redis.set_repl(redis.REPL_NONE)
  redis.call('APPEND', KEYS[1], '')
  redis.set_repl(redis.REPL_ALL)
end
-- Another client may know of longer leases. More time is left if the clock was set back.
local most = math.max(ms, tonumber(redis.call('GET', KEYS[2])) or 0)
if kept and isAdopted then redis.call('SET', KEYS[2], most) end
if inForce and (not kept or isAdopted or left == -1 or left > most) then redis.call('PEXPIRE', KEYS[2], most) end
if ms == 0 and not kept then redis.call('DEL', KEYS[2]) end
if process and (not kept or isAdopted) then
  size = sizeOf(KEYS[1])
  redis.call('SET', KEYS[4], seat .. ' ' .. process .. '/' .. size)
end
local written = redis.pcall('SET', KEYS[3], redis.call('GET', KEYS[3]))
${SINCE}
return {seat, ARGV[1], counted or '', wait, process and process .. '/' .. size or '', since, written.err}`,
  /**
   * Gives a number that is larger than all before on this server, and than its clock (docs/design/lock.md#fencing-tokens).
   *   KEYS[1]   the last token of one lock. It stays until the clock has passed it, or for ever if it was stored so
   *   KEYS[2]   the last token of any lock
   *   ARGV[1]   the smallest number to return; '' for the next one
   */
  counter: `
local time = redis.call('TIME')
local now = time[1] * 1000000 + time[2]
local own = tonumber(redis.call('GET', KEYS[1]) or '0')
if not own or own >= 2 ^ 53 - 1 then return redis.error_reply('ERR the key holds no token of this lock; use another name') end
local all = tonumber(redis.call('GET', KEYS[2]) or '0')
local next = ARGV[1] == '' and math.max(own + 1, all + 1, now) or math.max(own, tonumber(ARGV[1]))
local text = string.format('%.0f', next)
if next > all then redis.call('SET', KEYS[2], text) end
if redis.call('PTTL', KEYS[1]) == -1 then
  redis.call('SET', KEYS[1], text)
else
  local aheadMs = math.min(math.max(0, math.ceil((next - now) / 1000)), ${TOKEN_AHEAD_MS})
  redis.call('SET', KEYS[1], text, 'PX', aheadMs + ${TOKEN_KEPT_MS})
end
return text`,
};

/** The scripts that work on lock keys. */
export type LockScript = "acquire" | "extend" | "mark" | "release" | "inspect";

export interface Script {
  readonly source: string;
  readonly sha: string;
}

const scriptOf = (source: string): Script => ({
  source,
  sha: createHash("sha1").update(source).digest("hex"),
});

export const scripts = Object.fromEntries(
  Object.entries(sources).map(([name, source]) => [name, scriptOf(source)]),
) as Record<keyof typeof sources, Script>;
