/**
 * Atomically applies the logic of `judge()`, raises the high-water mark and runs the effect. The
 * mark is raised first, because a failing command does not roll back earlier ones.
 *
 * KEYS: the high-water mark's key, then the commands' keys.
 * ARGV: the token's cluster, epoch and holder; the required cluster or ''; then each command,
 * prefixed with its length.
 */
export const REDIS_SCRIPT = `
local cluster, epoch, holder, only = ARGV[1], ARGV[2], ARGV[3], ARGV[4]
local mark = redis.call('HMGET', KEYS[1], 'cluster', 'epoch', 'holder', 'format')
local highestEpoch = tonumber(mark[2] or '0')
local format = mark[4] or '1'
local isReadable = mark[1] and mark[2] and mark[3] and highestEpoch and format == '1'
if redis.call('EXISTS', KEYS[1]) == 1 and not isReadable then
  return {'unreadable', format}
end
if cluster ~= (mark[1] or cluster) or cluster ~= (only ~= '' and only or cluster) then
  return {'foreign', mark[2] or '0'}
end
if tonumber(epoch) < highestEpoch then return {'stale', mark[2]} end
if tonumber(epoch) == highestEpoch and holder ~= mark[3] then return {'conflict', mark[2]} end
if epoch ~= mark[2] then
  redis.call('HSET', KEYS[1], 'cluster', cluster, 'epoch', epoch, 'holder', holder)
end
local replies, at = {}, 5
while ARGV[at] do
  local words = tonumber(ARGV[at])
  replies[#replies + 1] = redis.call(unpack(ARGV, at + 1, at + words))
  at = at + words + 1
end
return {'admitted', replies}
`;
