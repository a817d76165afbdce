// RPCs that expose the runtime's functions to a client, so that tests can compare their results
// with Nakama's.
import { match } from "./match";

function InitModule(_ctx: nkruntime.Context, _logger: nkruntime.Logger, _nk: nkruntime.Nakama,
  initializer: nkruntime.Initializer) {
  initializer.registerRpc("conf_echo", echo);
  initializer.registerRpc("conf_nothing", nothing);
  initializer.registerRpc("conf_text", text);
  initializer.registerRpc("conf_fail", fail);
  initializer.registerRpc("conf_boards", createBoards);
  initializer.registerRpc("conf_score", writeScore);
  initializer.registerRpc("conf_notify", notify);
  initializer.registerRpc("conf_wallet", updateWallet);
  initializer.registerRpc("conf_metadata", setMetadata);
  initializer.registerRpc("conf_ban", ban);
  initializer.registerRpc("conf_storage", writeStorage);
  initializer.registerRpc("conf_match", createMatch);
  initializer.registerRpc("conf_signal", signal);
  initializer.registerRpc("conf_stream", joinOrLeaveStream);
  initializer.registerRpc("conf_stream_send", sendToStream);
  initializer.registerMatch("conformance_match", match);
}

const parse = (payload: string) => JSON.parse(payload || "{}");

// The keys are in alphabetical order, as Lua's json_encode writes them.
const echo: nkruntime.RpcFunction = (ctx, _logger, _nk, payload) =>
  JSON.stringify({ payload, query: ctx.queryParams ?? {}, user: ctx.userId,
    username: ctx.username });

const nothing: nkruntime.RpcFunction = () => {};

const text: nkruntime.RpcFunction = () => "plain text";

const fail: nkruntime.RpcFunction = (_ctx, _logger, _nk, payload) => {
  const { message = "no message", code } = parse(payload);
  throw code === undefined ? new Error(message) : { message, code };
};

const createBoards: nkruntime.RpcFunction = (_ctx, _logger, nk, payload) => {
  const { leaderboards = [], tournaments = [] } = parse(payload);
  for (const b of leaderboards) {
    nk.leaderboardCreate(b.id, b.authoritative ?? false, b.sort ?? nkruntime.SortOrder.DESCENDING,
      b.operator ?? nkruntime.Operator.BEST, b.reset ?? "", b.metadata ?? {}, b.ranks ?? false);
  }
  const now = Math.floor(Date.now() / 1000);
  const after = (seconds?: number) => (seconds === undefined ? 0 : now + seconds);
  for (const t of tournaments) {
    nk.tournamentCreate(t.id, t.authoritative ?? false, t.sort ?? nkruntime.SortOrder.DESCENDING,
      t.operator ?? nkruntime.Operator.BEST, t.duration ?? 3600, t.reset ?? "", t.metadata ?? {},
      t.title ?? "", t.description ?? "", t.category ?? 0, after(t.start_in), after(t.end_in),
      t.max_size ?? 0, t.max_num_score ?? 0, t.join_required ?? false, t.ranks ?? false);
  }
  return "{}";
};

const writeScore: nkruntime.RpcFunction = (_ctx, _logger, nk, payload) => {
  const p = parse(payload);
  nk.leaderboardRecordWrite(p.id, p.owner, p.username, p.score, p.subscore ?? 0, p.metadata ?? {});
  return "{}";
};

const notify: nkruntime.RpcFunction = (_ctx, _logger, nk, payload) => {
  const p = parse(payload);
  nk.notificationSend(p.user, p.subject, p.content ?? {}, p.code ?? 1, p.sender,
    p.persistent ?? false);
  return "{}";
};

const updateWallet: nkruntime.RpcFunction = (_ctx, _logger, nk, payload) => {
  const p = parse(payload);
  nk.walletUpdate(p.user, p.changes, {}, true);
  return "{}";
};

const setMetadata: nkruntime.RpcFunction = (_ctx, _logger, nk, payload) => {
  const p = parse(payload);
  nk.accountUpdateId(p.user, null, null, null, null, null, null, p.metadata);
  return "{}";
};

const ban: nkruntime.RpcFunction = (_ctx, _logger, nk, payload) => {
  const p = parse(payload);
  if (p.ban) nk.usersBanId([p.user]);
  else nk.usersUnbanId([p.user]);
  return "{}";
};

const writeStorage: nkruntime.RpcFunction = (_ctx, _logger, nk, payload) => {
  nk.storageWrite(parse(payload).objects.map((o: any) => ({
    collection: o.collection, key: o.key, value: o.value,
    userId: o.user_id ?? "00000000-0000-0000-0000-000000000000",
    permissionRead: o.permission_read ?? 1, permissionWrite: o.permission_write ?? 1,
  })));
  return "{}";
};

const createMatch: nkruntime.RpcFunction = (_ctx, _logger, nk, payload) =>
  JSON.stringify({ match_id: nk.matchCreate("conformance_match", parse(payload)) });

const signal: nkruntime.RpcFunction = (_ctx, _logger, nk, payload) => {
  const p = parse(payload);
  return JSON.stringify({ answer: nk.matchSignal(p.match_id, p.data) });
};

// This RPC must be called on a socket.
const joinOrLeaveStream: nkruntime.RpcFunction = (ctx, _logger, nk, payload) => {
  const p = parse(payload);
  const stream = { mode: 123, label: p.label };
  if (p.leave) nk.streamUserLeave(ctx.userId!, ctx.sessionId!, stream);
  else nk.streamUserJoin(ctx.userId!, ctx.sessionId!, stream, false, false, p.status ?? "");
  return "{}";
};

const sendToStream: nkruntime.RpcFunction = (_ctx, _logger, nk, payload) => {
  const p = parse(payload);
  nk.streamSend({ mode: 123, label: p.label }, p.data);
  return "{}";
};
