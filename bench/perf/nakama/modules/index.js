// The JavaScript module of "throng bench peer nakama". bench.lua has the same two functions.
function echo(ctx, logger, nk, payload) {
  return payload;
}

function play(ctx, logger, nk, payload) {
  var request = JSON.parse(payload), user = ctx.userId;
  var save = nk.storageRead([{collection: "bench", key: "save", userId: user}])[0].value;
  save.level = save.level + 1;
  nk.storageWrite([{collection: "bench", key: "save", userId: user, value: save,
    permissionRead: 1, permissionWrite: 1}]);
  var wallet = nk.walletUpdate(user, {coins: 10}, {}, false).updated;
  var record = nk.leaderboardRecordWrite(request.board, user, ctx.username, request.score);
  return JSON.stringify({level: save.level, coins: wallet.coins, score: record.score});
}

function InitModule(ctx, logger, nk, initializer) {
  initializer.registerRpc("bench_echo_js", echo);
  initializer.registerRpc("bench_play_js", play);
}
