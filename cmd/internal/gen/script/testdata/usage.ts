// Code that must compile against the declarations, and mistakes that must not.

const afterWrite: nkruntime.AfterHookFunction<nkruntime.LeaderboardRecord, nkruntime.WriteLeaderboardRecordRequest> =
  (ctx, logger, nk, record, request) => logger.info("%s %s", record.ownerId, request.record.score.length);

const anyMessage: nkruntime.RtBeforeHookFunction<nkruntime.Envelope> = (ctx, logger, nk, envelope) => envelope;

const InitModule: nkruntime.InitModule = (ctx, logger, nk, initializer) => {
  initializer.registerAfterWriteLeaderboardRecord(afterWrite);
  initializer.registerAfterGetAccount((ctx, logger, nk, account) => JSON.parse(account.wallet));
  initializer.registerBeforeAuthenticateDevice((ctx, logger, nk, r) => r.account.id ? r : null);
  initializer.registerRtBefore("MatchmakerAdd", (ctx, logger, nk, e) => { e.matchmakerAdd.minCount++; e.matchmakerAdd.keepWider = true; return e; });
  initializer.registerRtBefore("ChannelJoin", anyMessage);
  initializer.registerRtAfter("ChannelJoin", (ctx, logger, nk, reply, e) => logger.info(e.channelJoin.target));
  initializer.registerRpc("later", async (ctx, logger, nk, payload) => payload);
  nk.leaderboardCreate("a", true, nkruntime.SortOrder.DESCENDING, "best", null);
  nk.storageWrite(nk.storageRead([{collection: "c", key: "k", userId: ctx.userId}]));
  nk.turnMatchGet("id", ctx.userId)?.view;
  nk.turnMatchGet("id")?.state;
  console.log("a line", {n: 1});
  console.withField("n", 1).warn("a line");

  // @ts-expect-error: an RPC returns a string
  initializer.registerRpc("a", () => ({}));
  // @ts-expect-error: the message does not exist
  initializer.registerRtBefore("Nothing", anyMessage);
  // @ts-expect-error: the request has no such member
  initializer.registerBeforeCreateGroup((ctx, logger, nk, r) => { r.title; });
  // @ts-expect-error: a stored value is an object
  nk.storageWrite([{collection: "c", key: "k", value: "{}"}]);
  // @ts-expect-error: the match may have ended
  nk.matchGet("id").size;
  // @ts-expect-error: the member is userId
  nk.accountGetId("id").user.id;
};
