export const LEADERBOARD = "wins";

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

// Gives a race's winner a trophy.
export function reward(nk: nkruntime.Nakama, winner: string) {
  const { trophies } = nk.walletUpdate(winner, { trophies: 1 }).updated;
  const { user } = nk.accountGetId(winner);
  nk.leaderboardRecordSubmit(LEADERBOARD, winner, user.displayName || user.username, trophies);
}
