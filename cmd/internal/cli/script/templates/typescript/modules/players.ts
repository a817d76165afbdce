export const LEADERBOARD = "wins";
const SERVER = "00000000-0000-0000-0000-000000000000"; // owns the objects that no player owns

// An RPC is a function that clients call by name. This one counts each player's visits.
export const greet: nkruntime.RpcFunction = (ctx, logger, nk) => {
  if (!ctx.userId) {
    throw { message: "Only players can call this.", code: nkruntime.Codes.UNAUTHENTICATED };
  }
  const place = { collection: "stats", key: "visits", userId: ctx.userId };
  const [stored] = nk.storageRead([place]);
  const visits = (stored?.value.count ?? 0) + 1;
  nk.storageWrite([{
    ...place,
    value: { count: visits },
    version: stored?.version ?? "*", // The write fails if another call was faster.
    permissionWrite: 0, // Clients cannot change the object.
  }]);
  return JSON.stringify({ message: `Hello, ${ctx.username}.`, visits });
};

// A before hook can change or reject a client's request.
export const checkDisplayName: nkruntime.BeforeHookFunction<nkruntime.UserUpdateAccount> =
  (ctx, logger, nk, request) => {
    if (request.displayName?.toLowerCase().includes("admin")) {
      throw { message: "That name is reserved.", code: nkruntime.Codes.INVALID_ARGUMENT };
    }
    return request;
  };

// Gives a race's winner a trophy, and returns the winner. A match repeats its last ticks after a
// crash, so the trophy is written together with a receipt, and only the first winner counts.
export function reward(nk: nkruntime.Nakama, matchId: string, userId: string): string {
  const place = { collection: "races", key: matchId, userId: SERVER };
  const [stored] = nk.storageRead([place]);
  const winner: string = stored?.value.winner ?? userId;
  if (!stored) {
    const receipt = { ...place, value: { winner }, version: "*" }; // "*" fails if it exists.
    nk.multiUpdate(null, [receipt], null, [{ userId, changeset: { trophies: 1 } }], true);
  }
  const { user, wallet } = nk.accountGetId(winner);
  nk.leaderboardRecordWrite(LEADERBOARD, winner, user.displayName || user.username, wallet.trophies);
  return winner;
}
