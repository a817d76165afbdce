// The cases of TestEveryChangeAppliesOnce, by the name of the function in grid/script/nk. A case has these functions:
//
//   before     prepares the game, and may add to t, which has the users ann, bob and cat, and a player's session
//   call       runs as a step
//   meanwhile  runs after each lost reply. It undoes the write, which shows a repeat that would otherwise change nothing
const cases = {};
function add(name, call, before, meanwhile) { cases[name] = {call, before, meanwhile}; }

function InitModule(ctx, logger, nk, initializer) {
  initializer.registerRpc("prepare", (ctx, logger, nk, payload) => {
    const t = JSON.parse(payload);
    if (!cases[t.function]) throw new Error(`add a case for ${t.function} to testdata/once.js`);
    for (const name of ["ann", "bob", "cat"]) t[name] = nk.authenticateCustom(name + "-0001", name).userId;
    cases[t.function].before?.(nk, t);
    save(nk, t);
  });
  initializer.registerRpc("mailed", (ctx, logger, nk, code) => save(nk, {...load(nk), code}));
  initializer.registerCron("step", "@yearly", (ctx, logger, nk) => {
    const t = load(nk);
    nk.localcachePut("result", show(cases[t.function].call(nk, t)));
  });
  initializer.registerRpc("meanwhile", (ctx, logger, nk) => {
    const t = load(nk);
    cases[t.function].meanwhile?.(nk, t);
  });
  initializer.registerRpc("result", (ctx, logger, nk) => nk.localcacheGet("result"));

  const keep = (ctx, logger, nk, dispatcher, tick, state) => ({state});
  const count = (nk, what) => nk.walletUpdate("4c2ae592-b2a7-445e-98ec-697694478b1c", {[what]: 1});
  initializer.registerMatch("table", {matchJoinAttempt: keep, matchJoin: keep, matchLeave: keep, matchLoop: keep,
    matchTerminate: keep,
    matchInit(ctx, logger, nk) {
      count(nk, "matches");
      nk.localcachePut("match", ctx.matchId);
      return {state: {}, tickRate: 1, label: ""};
    },
    matchSignal(ctx, logger, nk, dispatcher, tick, state, data) {
      if (data == "end") return null;
      count(nk, "signals");
      return {state, data: "heard"};
    }});
  const advance = (ctx, logger, nk, match) => ({state: {}, next: match.players});
  initializer.registerTurnBased("duel", {init: advance, move: advance, view: () => ({})});
  initializer.registerAuthenticateProvider("discord", (ctx, logger, nk, p) => ({providerUserId: p.code}));
  const sell = (ctx, logger, nk, {id}) =>
    [{transactionId: id, originalTransactionId: id, productId: "gems", purchaseTime: 5, expiryTime: 6}];
  initializer.registerPurchaseProvider({name: "shop", code: 1000, validatePurchase: sell, validateSubscription: sell});
}

function load(nk) { return JSON.parse(nk.localcacheGet("t")); }
function save(nk, t) { nk.localcachePut("t", JSON.stringify(t)); }

// show formats a result without its IDs, codes and times.
function show(result) {
  const stable = (key, v) => key == "code" || typeof v == "number" && v > 1e9 ? "..." : v;
  return JSON.stringify([result], stable).replace(/\w{8}(-\w{4}){3}-\w{12}/g, "ID");
}

add("event", nk => nk.event("won", {}));

// Accounts.
add("account_update_id", (nk, t) => nk.accountUpdateId(t.ann, "new", "Ann", "UTC"), null,
  (nk, t) => nk.accountUpdateId(t.ann, "ann", "Other", "CET"));
add("account_metadata_merge", (nk, t) => nk.accountMetadataMerge(t.ann, {a: 1}));
add("account_delete_id", (nk, t) => nk.accountDeleteId(t.ann));
add("account_import_id", (nk, t) => nk.accountImportId(t.saved).wallet, (nk, t) => {
  const id = nk.authenticateDevice("device-of-new", "new").userId;
  nk.linkCustom(id, "new-0001");
  nk.walletUpdate(id, {coins: 5});
  t.saved = nk.accountExportId(id);
  nk.accountDeleteId(id);
});
add("users_ban_id", (nk, t) => nk.usersBanId([t.ann, t.bob]), null, (nk, t) => nk.usersUnbanId([t.ann]));
const ban = (nk, t) => nk.usersBanId([t.ann]);
add("users_unban_id", (nk, t) => nk.usersUnbanId([t.ann]), ban, ban);
add("account_mute", (nk, t) => nk.accountMute(t.ann, 1e6));
add("account_move_login", (nk, t) => void nk.accountMoveLogin(t.ann, {provider: "device", id: "device-of-bob"}),
  (nk, t) => nk.linkDevice(t.bob, "device-of-bob"));
add("session_logout", (nk, t) => nk.sessionLogout(t.ann));
add("session_disconnect", (nk, t) => nk.sessionDisconnect(t.session));

// Logins. Each has its arguments for authenticate, link and unlink.
const center = ["player", "bundle", 1, "salt", "signature", "url"];
for (const [name, js, login, link, unlink] of [
  ["custom", "Custom", ["new-0001", "new"], ["new-0001"], ["new-0001"]],
  ["device", "Device", ["device-of-new", "new"], ["device-of-new"], ["device-of-new"]],
  ["email", "Email", ["new@example.com", "password", "new"], ["new@example.com", "password"], ["new@example.com"]],
  ["apple", "Apple", ["token", "new"], ["token"], []],
  ["facebook", "Facebook", ["token", false, "new"], ["ann", "token", false], []],
  ["facebook_instant_game", "FacebookInstantGame", ["token", "new"], ["token"], []],
  ["gamecenter", "GameCenter", [...center, "new"], center, []],
  ["google", "Google", ["token", "new"], ["token"], []],
  ["steam", "Steam", ["token", false, "new"], ["ann", "token", false], []],
  ["", "", ["discord", {code: "c"}, null, "new"], ["ann", "discord", {code: "c"}], ["discord"]],
]) {
  const suffix = name && "_" + name, linkAnn = (nk, t) => nk["link" + js](t.ann, ...link);
  add("authenticate" + suffix.replace("gamecenter", "game_center"), nk => nk["authenticate" + js](...login));
  add("link" + suffix, linkAnn);
  add("unlink" + suffix, (nk, t) => nk["unlink" + js](t.ann, ...unlink), (nk, t) => {
    nk.linkDevice(t.ann, "spare-device");
    linkAnn(nk, t);
  });
}
// A token is not stored, so this case needs another write.
add("authenticate_token_generate", (nk, t) => [nk.authenticateTokenGenerate(t.ann), nk.sessionLogout(t.bob)]);

// Recovery.
const address = "ann@example.com", linkEmail = (nk, t) => nk.linkEmail(t.ann, address, "password");
const sendReset = nk => nk.recoverySendReset(address), sendCode = (nk, t) => nk.recoverySendVerification(t.ann);
const all = (...steps) => (nk, t) => steps.forEach(step => step(nk, t));
add("recovery_send_reset", sendReset, linkEmail);
add("recovery_send_verification", sendCode, linkEmail);
add("recovery_reset", (nk, t) => nk.recoveryReset(address, t.code, "new password"), all(linkEmail, sendReset));
add("recovery_reclaim", (nk, t) => nk.recoveryReclaim(address, t.code, "new password", true), all(linkEmail, sendReset));
add("recovery_verify", (nk, t) => nk.recoveryVerify(t.ann, t.code), all(linkEmail, sendCode));

// Moderation.
const report = (nk, t) => nk.reportCreate(t.ann, "spam"), note = (nk, t) => nk.noteAdd(t.ann, "rude");
add("report_create", report);
add("report_close", (nk, t) => nk.reportClose(t.ann, 1), report, report);
add("note_add", note);
add("note_remove", (nk, t) => nk.noteRemove(t.ann, nk.noteList(t.ann).notes[0].id), note);

// Storage, wallets and gifts.
const key = t => ({collection: "c", key: "k", userId: t.ann});
const write = (nk, t) => nk.storageWrite([{...key(t), value: {n: 1}}]), erase = (nk, t) => nk.storageDelete([key(t)]);
const pay = (nk, t) => nk.walletUpdate(t.ann, {coins: 1}, {}, true);
const gift = (nk, t) => nk.giftSend("spring", {gems: 1}, "Spring", "{}", 1, 1, [t.ann]);
add("storage_write", write, null, erase);
add("storage_delete", erase, write, write);
add("storage_write_retry", (nk, t) => nk.storageWriteRetry([key(t)], ([o]) => [{...o, value: {n: o.value.n + 1}}], 1),
  write);
add("wallet_update", pay);
add("wallets_update", (nk, t) => nk.walletsUpdate([t.ann, t.bob].map(userId => ({userId, changeset: {coins: 1}}))));
add("wallet_ledger_update", (nk, t) => nk.walletLedgerUpdate(nk.walletLedgerList(t.ann).items[0].id, {a: 1}), pay);
add("multi_update", (nk, t) => nk.multiUpdate([{userId: t.ann, username: "new"}], [{...key(t), value: {}}], [],
  [{userId: t.ann, changeset: {coins: 1}}]));
add("gift_send", gift);
add("gift_stop", nk => nk.giftStop("spring"), gift);

// Purchases.
add("purchase_validate_apple", (nk, t) => nk.purchaseValidateApple(t.ann, "r", true, "secret"));
add("purchase_validate_google", (nk, t) => nk.purchaseValidateGoogle(t.ann, "r", true));
add("purchase_validate_huawei", (nk, t) => nk.purchaseValidateHuawei(t.ann, "r", "signature", true));
add("purchase_validate_facebook_instant", (nk, t) => nk.purchaseValidateFacebookInstant(t.ann, "r", true));
add("purchase_validate_samsung", (nk, t) => nk.purchaseValidateSamsung(t.ann, "r", true));
add("subscription_validate_apple", (nk, t) => nk.subscriptionValidateApple(t.ann, "r", true));
add("subscription_validate_google", (nk, t) => nk.subscriptionValidateGoogle(t.ann, "r", true));
add("purchase_validate", (nk, t) => nk.purchaseValidate("shop", t.ann, {id: "r"}, true));
add("subscription_validate", (nk, t) => nk.subscriptionValidate("shop", t.ann, {id: "r"}, true));
add("purchase_grant", (nk, t) =>
  nk.purchaseGrant(nk.purchaseValidateApple(t.ann, "r", false, "secret").validatedPurchases[0], {gems: 1}));

// Leaderboards and tournaments.
const board = nk => nk.leaderboardCreate("b", true, "descending", "increment", null, {}, true);
const score = (nk, t) => nk.leaderboardRecordWrite("b", t.ann, "ann", 1);
add("leaderboard_create", board, null, nk => nk.leaderboardDelete("b"));
add("leaderboard_delete", nk => nk.leaderboardDelete("b"), board, board);
add("leaderboard_ranks_disable", nk => nk.leaderboardRanksDisable("b"), board);
add("leaderboard_record_write", score, board);
add("leaderboard_record_submit", (nk, t) => nk.leaderboardRecordSubmit("b", t.ann, "ann", 1), board);
add("leaderboard_record_delete", (nk, t) => nk.leaderboardRecordDelete("b", t.ann), all(board, score), score);
add("board_keep", nk => nk.boardKeep("b", 60), nk => nk.leaderboardCreate("b", true, "desc", "best", "0 0 1 1 *"));
const cup = nk =>
  nk.tournamentCreate("cup", true, "descending", "increment", 1e7, null, {}, "", "", 0, 0, 0, 10, 3, true, true);
const enter = (nk, t) => nk.tournamentJoin("cup", t.ann, "ann");
const attempt = (nk, t) => nk.tournamentRecordWrite("cup", t.ann, "ann", 1);
add("tournament_create", cup, null, nk => nk.tournamentDelete("cup"));
add("tournament_delete", nk => nk.tournamentDelete("cup"), cup, cup);
add("tournament_edit", nk => nk.tournamentEdit("cup", "Cup"), cup, nk => nk.tournamentEdit("cup", "Other"));
add("tournament_ranks_disable", nk => nk.tournamentRanksDisable("cup"), cup);
add("tournaments_ranks_disable", nk => nk.tournamentsRanksDisable("cup"), cup);
add("tournament_join", enter, cup);
add("tournament_add_attempt", (nk, t) => nk.tournamentAddAttempt("cup", t.ann, 1), all(cup, enter));
add("tournament_record_write", attempt, all(cup, enter));
add("tournament_record_submit", (nk, t) => nk.tournamentRecordSubmit("cup", t.ann, "ann", 1), all(cup, enter));
add("tournament_record_delete", (nk, t) => nk.tournamentRecordDelete("cup", t.ann), all(cup, enter, attempt));

// Friends and groups.
const invite = (nk, t) => nk.friendsAdd(t.ann, "ann", [t.bob], []);
const unfriend = (nk, t) => nk.friendsDelete(t.ann, "ann", [t.bob], []);
add("friends_add", invite, null, unfriend);
add("friends_delete", unfriend, invite, invite);
add("friends_block", (nk, t) => nk.friendsBlock(t.ann, "ann", [t.bob], []), null, unfriend);
add("friend_metadata_update", (nk, t) => nk.friendMetadataUpdate(t.ann, t.bob, {a: 1}), invite,
  (nk, t) => nk.friendMetadataUpdate(t.ann, t.bob, {a: 2}));
const found = (nk, t) => nk.groupCreate(t.ann, "Red", t.ann, null, null, null, true);
const group = (nk, t) => t.group = found(nk, t).id;
const member = verb => (nk, t) => nk["groupUsers" + verb](t.group, [t.bob]);
add("group_create", found);
add("group_update", (nk, t) => nk.groupUpdate(t.group, null, "Blue"), group,
  (nk, t) => nk.groupUpdate(t.group, null, "Red"));
add("group_delete", (nk, t) => nk.groupDelete(t.group), group);
add("group_user_join", (nk, t) => nk.groupUserJoin(t.group, t.bob, "bob"), group, member("Kick"));
add("group_user_leave", (nk, t) => nk.groupUserLeave(t.group, t.bob, "bob"), all(group, member("Add")), member("Add"));
add("group_users_add", member("Add"), group, member("Kick"));
add("group_users_kick", member("Kick"), all(group, member("Add")), member("Add"));
add("group_users_ban", member("Ban"), all(group, member("Add")), member("Kick"));
add("group_users_promote", member("Promote"), all(group, member("Add")));
add("group_users_demote", member("Demote"), all(group, member("Add"), member("Promote"), member("Promote")));

// Notifications and chat.
const notify = (nk, t) => nk.notificationSend(t.ann, "Hi", {}, 1, null, true);
const notifyAll = nk => nk.notificationSendAll("All", {}, 1, true);
const newest = (nk, t) => nk.notificationsList(t.ann).notifications[0].id;
const dismiss = (nk, t) => nk.notificationsDelete([{userId: t.ann, notificationId: newest(nk, t)}]);
add("notification_send", notify, null, dismiss);
add("notifications_send", (nk, t) => nk.notificationsSend(
  [t.ann, t.bob].map(userId => ({userId, subject: "Hi", content: {}, code: 1, persistent: true}))), null, dismiss);
add("notification_send_all", notifyAll);
add("notification_withdraw", (nk, t) => nk.notificationWithdraw(newest(nk, t)), notifyAll);
add("notifications_delete", dismiss, notify);
add("notifications_delete_id", (nk, t) => nk.notificationsDeleteId([newest(nk, t)], t.ann), notify);
add("notifications_update", (nk, t) => nk.notificationsUpdate([{id: newest(nk, t), subject: "Hello"}]), notify);
const room = nk => nk.channelIdBuild(undefined, "lobby", 1);
const say = (nk, t) => nk.channelMessageSend(room(nk), {}, t.ann, "ann");
const message = (nk, t) => t.message = say(nk, t).messageId;
add("channel_message_send", say);
add("channel_message_update", (nk, t) => nk.channelMessageUpdate(room(nk), t.message, {a: 1}, t.ann, "ann"), message);
add("channel_message_remove", (nk, t) => nk.channelMessageRemove(room(nk), t.message, t.ann, "ann"), message);

// Matches. One that has ended must not start again.
add("match_create", nk => nk.matchCreate("table"), null, nk => {
  const id = nk.localcacheGet("match");
  try { nk.matchSignal(id, "end"); } catch (e) { /* it does not answer */ }
  while (nk.matchGet(id));
});
add("match_play", (nk, t) => nk.matchPlay("table", [t.ann]));
add("match_play_new_code", (nk, t) => nk.matchPlayNewCode("table", [t.ann]));
add("match_signal", (nk, t) => nk.matchSignal(t.match, "hello"), (nk, t) => t.match = nk.matchCreate("table"));
const duel = (nk, t) => t.match = nk.turnMatchCreate("duel", [t.ann, t.bob], {});
add("turn_match_create", duel);
add("turn_match_play", (nk, t) => nk.turnMatchPlay(t.match, t.ann, 1, "move"), duel);
add("turn_match_leave", (nk, t) => nk.turnMatchLeave(t.match, t.ann), duel);
