// A small authoritative match whose clients choose which dispatcher function it calls.
enum Op { EchoToAll = 1, EchoToSender, SetLabel, KickSender, End }

type Handler = nkruntime.MatchHandler<{ secret?: string }>;

const matchInit: Handler["matchInit"] = (_ctx, _logger, _nk, params) =>
  ({ state: { secret: params.secret }, tickRate: 10, label: params.label ?? "" });

const matchJoinAttempt: Handler["matchJoinAttempt"] =
  (_ctx, _logger, _nk, _dispatcher, _tick, state, _presence, metadata) => {
    if (state.secret && metadata.secret !== state.secret) {
      return { state, accept: false, rejectMessage: "wrong secret" };
    }
    return { state, accept: !!state.secret || !metadata.refuse };
  };

const matchJoin: Handler["matchJoin"] =
  (_ctx, _logger, _nk, _dispatcher, _tick, state) => ({ state });

const matchLeave: Handler["matchLeave"] = matchJoin;

const matchLoop: Handler["matchLoop"] = (_ctx, _logger, nk, dispatcher, _tick, state, messages) => {
  for (const { opCode, data, sender } of messages) {
    if (opCode === Op.EchoToAll) dispatcher.broadcastMessage(opCode, data, null, sender);
    if (opCode === Op.EchoToSender) dispatcher.broadcastMessage(opCode, data, [sender]);
    if (opCode === Op.SetLabel) dispatcher.matchLabelUpdate(nk.binaryToString(data));
    if (opCode === Op.KickSender) dispatcher.matchKick([sender]);
    if (opCode === Op.End) return null;
  }
  return { state };
};

const matchSignal: Handler["matchSignal"] =
  (_ctx, _logger, _nk, _dispatcher, _tick, state, data) => ({ state, data: "got " + data });

const matchTerminate: Handler["matchTerminate"] = () => null;

export const match: Handler =
  { matchInit, matchJoinAttempt, matchJoin, matchLeave, matchLoop, matchSignal, matchTerminate };
