// This module calls every nk function, and its RPC "calls" returns one line per call with the result or the type of
// the error. It also runs on Nakama, so the two servers' output can be compared.
//
// The payload has the user and session of a connected player, the URL of a web server and an RSA key.

function InitModule(ctx, logger, nk, initializer) {
  initializer.registerRpc("calls", calls);
  initializer.registerStorageIndex("levels", "saves", "", ["level"], ["level"], 100, false);
  initializer.registerMatch("idle", {matchInit: init, matchJoinAttempt: keep, matchJoin: keep, matchLeave: keep,
    matchLoop: keep, matchTerminate: keep, matchSignal: signal});
  if (initializer.registerTurnBased) registerTurns(initializer);
  if (initializer.registerAuthenticateProvider) {
    initializer.registerAuthenticateProvider("discord", (ctx, logger, nk, p) => ({providerUserId: p.code}));
  }
  if (initializer.registerPurchaseProvider) {
    const sell = (ctx, logger, nk, {id}, {product}) =>
      [{transactionId: id, originalTransactionId: id, productId: product || "gems", purchaseTime: 5, expiryTime: 6}];
    initializer.registerPurchaseProvider({name: "shop", code: 1000, validatePurchase: sell, validateSubscription: sell});
  }
}

function init(ctx, logger, nk, params) { return {state: {params}, tickRate: 1, label: "idle"}; }
function keep(ctx, logger, nk, dispatcher, tick, state) { return {state}; }

function signal(ctx, logger, nk, dispatcher, tick, state, data) {
  const lines = [], d = recorder(dispatcher, lines);
  d.broadcastMessage(1);
  d.broadcastMessage(1, nk.stringToBinary("hi"), null, null, true);
  d.broadcastMessage(1, {});
  d.broadcastMessage("1");
  d.broadcastMessageDeferred(1, "hi", []);
  d.matchKick(null);
  d.matchKick([{}]);
  d.matchLabelUpdate("busy");
  d.matchResult("a draw");
  d.matchLock(false);
  d.sendMessage("hit", {by: new Map([["a", NaN]])}, []);
  d.sendMessage("");
  d.readMessage({opCode: -4, data: nk.stringToBinary('["step",{"snake_case":[1]}]')});
  d.readMessage({opCode: 1, data: null});
  d.rejectMessage({sessionId: "11111111-1111-4111-8111-111111111111"}, "step", "too fast");
  return {state, data: [data, show(state.params), ctx.matchLabel, ...lines].join("; ")};
}

function registerTurns(initializer) {
  const advance = (ctx, logger, nk, match) => ({state: {last_move: []}, next: match.players});
  initializer.registerTurnBased("duel", {init: advance, move: advance, view: (ctx, logger, nk, match) => match.state});
}

// show formats a value with sorted keys. It replaces IDs, times and cursors with constants of the same type.
function show(v, key) {
  if (v instanceof ArrayBuffer) return `new ArrayBuffer(${v.byteLength})`;
  if (Array.isArray(v)) return `[${v.map(x => show(x)).join(", ")}]`;
  if (v && typeof v == "object") return `{${Object.keys(v).sort().map(k => `${k}: ${show(v[k], k)}`).join(", ")}}`;
  if (typeof v == "number" && v < 9e9 && /Time$|Reset$|Active$|^exp$|^deadline$/.test(key)) return "1e9";
  if (typeof v != "string") return String(v);
  if (v && /cursor|token|node/i.test(key)) return '"..."';
  return JSON.stringify(v.replace(/(?!0{8}-0000-0000-0000-0{12})\w{8}(-\w{4}){3}-\w{12}(\.\w+)?/g, "ID"));
}

// recorder wraps an object's functions so that each call adds a line. The optional function removes the parts of a
// result that vary between runs.
function recorder(target, lines, stable = v => v) {
  return new Proxy({}, {get: (_, name) => (...args) => {
    try {
      const result = target[name](...args);
      lines.push(`${name} = ${show(stable(result))}`);
      return result;
    } catch (e) {
      lines.push(`${name} throws ${e.name}${e.code ? " " + e.code : ""}${/ \w+ not found/.exec(e.message) || ""}`);
    }
  }});
}

function calls(ctx, logger, raw, payload) {
  const lines = [], nk = recorder(raw, lines);
  const t = Object.assign(JSON.parse(payload), {raw, only: stable => recorder(raw, lines, stable)});
  t.opaque = t.only(v => typeof v == "string" ? "..." : v);
  for (const name of ["ann", "bob", "cat"]) t[name] = raw.authenticateCustom(name + "-0001", name).userId;
  for (const family of [texts, server, accounts, storage, wallets, notifications, friends, groups, leaderboards,
    tournaments, chat, streams, matches, additions]) {
    lines.push("# " + family.name);
    try { family(nk, t); } catch (e) { lines.push("stopped: " + e); }
  }
  return lines.join("\n") + "\n";
}

const nobody = "4c2ae592-b2a7-445e-98ec-697694478b1c";

function texts(nk, {raw, opaque, rsa}) {
  const bytes = nk.stringToBinary("é?>>");
  nk.binaryToString(bytes);
  nk.binaryToString(new ArrayBuffer(0));
  nk.binaryToString("text");
  nk.binaryToString(new Uint8Array([255]).buffer);
  nk.stringToBinary(1);
  for (const code of ["base16", "base64", "base64Url"]) {
    nk[code + "Decode"](nk[code + "Encode"](bytes));
    nk[code + "Decode"](nk[code + "Encode"](""));
    nk[code + "Encode"]("a", false);
    nk[code + "Encode"](null);
    nk[code + "Decode"]("!");
  }
  for (const bits of [128, 256]) {
    const key = "k".repeat(bits / 8), secret = opaque[`aes${bits}Encrypt`]("hello", key);
    nk.base64Decode(secret);
    nk[`aes${bits}Decrypt`](secret, key);
  }
  nk.aes128Encrypt("hello", "short");
  nk.md5Hash("");
  nk.md5Hash(1);
  nk.sha256Hash("é");
  nk.base16Encode(nk.hmacSha256Hash("", "key"));
  nk.base64Decode(raw.base64Encode(opaque.rsaSha256Hash("text", rsa)));
  nk.bcryptCompare(opaque.bcryptHash("secret"), "secret");
  nk.jwtGenerate("HS256", "key", {user_id: "<a>", list: []});
  nk.jwtGenerate("none", "key", {});
  nk.secureRandomBytes(5);
  nk.secureRandomBytes(1.5);
  nk.uuidv4();
  nk.cronNext("0 0 * * *", 100000);
  nk.cronPrev("0 0 * * *", 100000);
  nk.cronNext("never", 100000);
}

function server(nk, {only, url}) {
  nk.event("won", {level_name: "one"});
  nk.metricsCounterAdd("wins", {}, 1);
  nk.metricsGaugeSet("load", {}, 0.5);
  nk.metricsTimerRecord("wait", {}, 1000);
  nk.fileRead("data.txt");
  nk.fileRead("missing.txt");
  only(r => ({...r, headers: {Twice: r.headers.Twice}})).httpRequest(url, "post", {A: "b"}, "body", 60000);
  nk.httpRequest(url, "get", {A: 1});
  for (const v of ["", 1.5, false]) {
    nk.localcachePut("k", v);
    nk.localcacheGet("k");
  }
  nk.localcacheDelete("k");
  nk.localcacheGet("k");
  nk.localcacheGet("k", 7);
  nk.localcacheClear();
}

function accounts(nk, {opaque, only, bob}) {
  const id = nk.authenticateDevice("device-of-dan", "dan").userId;
  nk.authenticateCustom("ann-0001");
  nk.authenticateCustom("x");
  nk.authenticateCustom("unknown", "who", false);
  nk.authenticateEmail("eve@example.com", "password", "eve");
  nk.authenticateTokenGenerate(id, null, null, {a: "b"});
  nk.accountUpdateId(id, "dan2", "Dan", "UTC", "Oslo", "no", "pic", {snake_case: []});
  nk.accountGetId(id);
  nk.accountUpdateId(id, "", "", null, "");
  nk.accountUpdateId(id, null, null, null, null, null, null, []);
  nk.accountUpdateId(id, "ann");
  nk.accountMetadataMerge(id, {last_online: 5, gone: null});
  nk.accountMetadataMerge(id, []);
  nk.linkCustom(id, "dan-0001");
  nk.linkEmail(id, "dan@example.com", "password");
  nk.unlinkDevice(id, "device-of-dan");
  nk.usersBanId([id]);
  nk.accountsGetId([id]);
  nk.usersUnbanId([id]);
  nk.linkDevice(id, "device-of-dan");
  nk.unlinkCustom(id, "dan-0001");
  nk.unlinkEmail(id, "dan@example.com");
  nk.linkApple(id, "token");
  nk.authenticateApple("token");
  nk.unlinkApple(id);
  nk.linkFacebook(id, "dan", "token");
  nk.authenticateFacebook("token");
  nk.unlinkFacebook(id);
  nk.linkFacebookInstantGame(id, "token");
  nk.authenticateFacebookInstantGame("token");
  nk.unlinkFacebookInstantGame(id);
  nk.linkGameCenter(id, "player", "bundle", 1, "salt", "signature", "url");
  nk.authenticateGameCenter("player", "bundle", 1, "salt", "signature", "url");
  nk.unlinkGameCenter(id);
  nk.linkGoogle(id, "token");
  nk.authenticateGoogle("token");
  nk.unlinkGoogle(id);
  nk.linkSteam(id, "dan", "token");
  nk.authenticateSteam("token");
  nk.unlinkSteam(id);
  nk.link(id, "dan", "discord", {code: "c"});
  nk.authenticate("discord", {code: "c"});
  nk.unlink(id, "discord");
  nk.accountGetId(nobody);
  nk.accountGetId(undefined);
  nk.usersGetId([bob, nobody]);
  nk.usersGetId([]);
  nk.usersGetId({bob});
  nk.usersGetUsername(["bob", ""]);
  nk.usersGetRandom(0);
  only(a => ({wallet: a.wallet})).accountImportId(opaque.accountExportId(id), id);
  nk.sessionLogout(id);
  nk.accountDeleteId(id, false);
}

function storage(nk, {ann}) {
  const key = {collection: "things", key: "a", userId: ann};
  const value = {snake_case: [], none: null, missing: undefined, list: [1, null, {}], big: 2 ** 53, half: 0.5,
    set: new Set([1]), map: new Map([["a", 1]]), date: new Date(1500), bytes: new Uint8Array(2), text: "<é\n>"};
  nk.storageWrite([{...key, value, permissionRead: 2, permissionWrite: 0}]);
  nk.storageRead([key, {...key, key: "missing"}]);
  nk.storageWrite([{...key, userId: null, version: undefined, value: {}}]);
  nk.storageRead([{collection: "things", key: "a"}]);
  for (const value of [[], "{}", {n: NaN}, {f() {}}]) nk.storageWrite([{...key, value}]);
  nk.storageWrite([{...key, value: {}, version: "*"}]);
  nk.storageWrite([]);
  nk.storageRead([]);
  nk.storageRead(key);
  nk.storageRead([{...key, key: ""}]);
  nk.storageRead([{...key, key: "missing", version: ""}]);
  nk.storageWriteRetry([key], ([o]) => [{...o, value: {n: o.value.half}}], 1);
  nk.storageList(ann, "things");
  nk.storageList(null, "things", 1);
  nk.storageList(undefined, "empty", null, "");
  nk.storageDelete([key]);
  nk.storageIndexList("levels", "+value.level:1", 10);
  nk.multiUpdate(null, null, null, null);
  nk.multiUpdate([{userId: ann, displayName: "Ann"}], [{...key, value: {}}], [], [{userId: ann, changeset: {gems: 1}}]);
}

function wallets(nk, {bob}) {
  nk.walletUpdate(bob, {gold_coins: 5}, {why_not: []}, true);
  nk.walletsUpdate([{userId: bob, changeset: {gold_coins: -1}}], true);
  for (const gold_coins of [-9, 0.5, "1", Infinity]) nk.walletUpdate(bob, {gold_coins});
  const page = nk.walletLedgerList(bob, 1);
  nk.walletLedgerList(bob, 5, page.cursor);
  nk.walletLedgerUpdate(page.items[0].id, {note: 1});

  const purchase = nk.purchaseValidateApple(bob, "a", false, "secret").validatedPurchases[0];
  nk.purchaseGrant(purchase, {gems: 1}, [{collection: "c", key: "none", userId: bob, value: {}, version: "0".repeat(32)}]);
  nk.purchaseGetByTransactionId("a");
  for (let i = 0; i < 2; i++) nk.purchaseGrant(purchase, {gems: 1});
  nk.walletLedgerList(bob, 2);
  nk.purchaseGetByTransactionId("a");
  nk.purchaseGrant({...nk.purchaseValidateGoogle(bob, "g", true, "email,", "key").validatedPurchases[0], createTime: 5});
  nk.purchaseValidateHuawei(bob, "h", "signature", false);
  nk.purchaseValidateFacebookInstant(bob, "f", false);
  nk.purchaseValidateSamsung(bob, "s", false);
  nk.purchasesList(bob);
  nk.subscriptionValidateApple(bob, "a");
  nk.subscriptionValidateGoogle(bob, "g", false);
  for (const product of ["gems", "none"]) nk.subscriptionGetByProductId(bob, product);
  nk.subscriptionsList();
  const own = nk.purchaseValidate("shop", bob, {id: "a"}, false, {product: "coins"}).validatedPurchases[0];
  for (let i = 0; i < 2; i++) nk.purchaseGrant(own);
  nk.purchaseValidate("none", bob, {});
  nk.subscriptionValidate("shop", bob, {id: "a"});
}

function notifications(nk, {ann, bob}) {
  nk.notificationSend(ann, "Hi", {a_b: []}, 1, null, true);
  nk.notificationSend(ann, "Hi", {}, 0);
  nk.notificationSend(ann, "Hi", "{}", 1);
  nk.notificationsSend([{userId: bob, subject: "Hi", content: {}, code: 2, senderId: ann, persistent: true}]);
  nk.notificationSendAll("All", {}, 3);
  const page = nk.notificationsList(ann), id = page.notifications[0].id;
  nk.notificationsList(ann, 1);
  nk.notificationSend(ann, "Again", {}, 1, null, true);
  nk.notificationsList(ann, 1, nk.notificationsList(ann, 1).cursor);
  nk.notificationsUpdate([{id, subject: "Hello"}]);
  nk.notificationsGetId([id]);
  nk.notificationsDelete([{userId: ann, notificationId: id}]);
  nk.notificationsDeleteId([nk.notificationsList(bob).notifications[0].id], bob);
}

function friends(nk, {ann, bob, cat}) {
  nk.friendsAdd(ann, "ann", [bob], [], {});
  nk.friendsAdd(bob, "bob", [ann], ["cat"], {});
  nk.friendsAdd(cat, "cat", null, ["bob"], {});
  nk.friendMetadataUpdate(ann, bob, {met_at: "school"});
  nk.friendsList(ann, null, null, null);
  nk.usersGetFriendStatus(ann, [bob]);
  nk.friendsOfFriendsList(ann);
  nk.friendsDelete(ann, "ann", [bob], []);
  nk.friendsBlock(ann, "ann", [cat], []);
  nk.friendsList(ann, 10, 0);
}

function groups(nk, {ann, bob, cat}) {
  const id = nk.groupCreate(ann, "Red", ann, null, "About", "pic", true, {a_b: 1}, 10).id;
  nk.groupUpdate(id, null, null, null, null, "");
  nk.groupsGetId([id]);
  nk.groupUserJoin(id, bob, "bob");
  for (const verb of ["Add", "Promote", "Demote", "Kick", "Ban"]) nk["groupUsers" + verb](id, [cat]);
  nk.groupUsersList(id, 10, 2);
  nk.userGroupsList(bob);
  nk.groupUserLeave(id, bob, "bob");
  nk.groupsList("Red");
  nk.groupsGetRandom(1);
  nk.groupDelete(id);
}

function leaderboards(nk, {ann, bob, cat, opaque}) {
  nk.leaderboardCreate("arena", true, "descending", "increment", null, {a_b: 1}, true);
  nk.leaderboardCreate("yearly", false, "ascending", "best", "0 0 1 1 *");
  nk.leaderboardCreate("bad", false, 1);
  nk.leaderboardCreate("bad", false, "desc", "best", "never");
  nk.leaderboardsGetId(["yearly", "missing"]);
  nk.leaderboardRecordWrite("yearly", ann, "ann", 1);
  nk.leaderboardRanksDisable("yearly");
  nk.leaderboardDelete("yearly");
  nk.leaderboardList();
  nk.leaderboardRecordsList("arena", [], 10);
  nk.leaderboardRecordWrite("arena", ann, "ann", 7, 1, {a_b: []});
  nk.leaderboardRecordWrite("arena", bob, undefined, 5, undefined, undefined, "SET");
  for (const score of [0.5, "1", -1]) nk.leaderboardRecordWrite("arena", ann, "ann", score);
  nk.leaderboardRecordWrite("missing", ann, "ann", 1);
  nk.leaderboardRecordsList("arena", [bob], 1);
  nk.leaderboardRecordsList("arena", [bob]);
  nk.leaderboardRecordsList("arena");
  nk.leaderboardRecordsList("arena", null, 1, opaque.leaderboardRecordsListCursorFromRank("arena", 2), 0);
  nk.leaderboardRecordsHaystack("arena", ann, 2);
  nk.leaderboardRecordsHaystack("arena", cat, 2);
  nk.leaderboardRecordDelete("arena", ann);
  nk.leaderboardRecordWrite("arena", nobody);
  nk.leaderboardRecordSubmit("arena", ann, "ann", -7, 1, {a_b: []}, "set");
  nk.leaderboardRecordSubmit("arena", ann, "ann");
}

function tournaments(nk, {ann}) {
  nk.tournamentCreate("cup", false, "descending", "best", 3600, null, {}, "Cup", "About", 1, 0, 0, 10, 3, true, true);
  nk.tournamentsGetId(["cup"]);
  nk.tournamentList(0, 5);
  nk.tournamentRecordWrite("cup", ann, "ann", 7);
  nk.tournamentJoin("cup", ann, "ann");
  nk.tournamentAddAttempt("cup", ann, 1);
  nk.tournamentRecordWrite("cup", ann, "ann", 7);
  nk.tournamentRecordsList("cup", [], 10);
  nk.tournamentRecordsHaystack("cup", ann);
  nk.tournamentRecordSubmit("cup", ann, undefined, 8);
  nk.tournamentRecordDelete("cup", ann);
  nk.tournamentsRanksDisable("cup");
  nk.tournamentDelete("cup");
}

function chat(nk, {ann}) {
  const room = nk.channelIdBuild(undefined, "lobby", 1);
  const id = nk.channelMessageSend(room, {a_b: 1}, ann, "ann").messageId;
  nk.channelMessagesList(room);
  nk.channelMessageUpdate(room, id, {}, ann, "ann");
  nk.channelMessageRemove(room, id, ann, "ann");
  nk.channelMessageSend(room, {}, null, null, false);
  nk.channelMessageSend("nowhere");
}

function streams(nk, {user, session, ann}) {
  const stream = {mode: 123, label: "news"};
  nk.streamUserGet(user, session, stream);
  nk.streamUserJoin(user, session, stream);
  nk.streamUserUpdate(user, session, stream, false, true, "here");
  nk.streamUserGet(user, session, stream);
  const all = nk.streamUserList(stream);
  nk.streamCount(stream);
  nk.streamSend(stream, "hi", all);
  nk.streamSendRaw(stream, {streamData: {data: "hi"}});
  nk.streamUserKick(all[0], stream);
  nk.streamUserLeave(user, session, stream);
  nk.streamClose(stream);
  nk.streamUserList(stream);
  nk.statusFollow(session, [ann]);
  nk.statusUnfollow(session, [ann]);
  nk.sessionDisconnect(nobody);
}

function matches(nk, t) {
  nk.matchList(10, true, null, null, null, "*");
  const id = nk.matchCreate("idle", {snake_case: [], n: 1});
  nk.matchGet(id);
  nk.matchGet(nobody + ".");
  nk.matchSignal(id, "hello");
  nk.matchCreate("missing");
  nk.matchPlay("idle", ["11111111-1111-4111-8111-111111111111"], "a code", {n: 1});
  t.only(v => ({...v, code: v.code.replace(/\w/g, "X")})).matchPlayNewCode("idle", [t.ann], {n: 1});
  nk.partyList(10, null, false);
}

// additions calls the functions that Nakama's JavaScript does not have, and SQL on a fake database.
function additions(nk, {ann, bob, only, raw}) {
  nk.uuidBytesToString(nk.uuidStringToBytes(nobody));
  nk.tournamentCreate("open", false, "desc", "best", 60);
  nk.tournamentRanksDisable("open");
  nk.usersSearch("bo");
  nk.sqlQuery("select user_id from wins where n > $1", [1]);
  nk.sqlExec("delete from wins");
  only(c => ({name: typeof c.name})).getConfig();
  nk.notificationWithdraw(nobody);
  only(g => ({name: g.name})).giftSend("spring", {gems: 1}, "Spring", "{}", 1, 1, [ann]);
  const sword = {collection: "items", key: "sword", userId: ann, value: {}}, saved = raw.accountExportId(ann);
  nk.purchaseGrant(raw.purchaseValidateApple(ann, "sword", false, "secret").validatedPurchases[0], {gems: 1}, [sword]);
  only(a => ({wallet: a.wallet})).accountImportId(saved, ann);
  const id = nk.turnMatchCreate("duel", [ann, bob], {});
  nk.turnMatchPlay(id, ann, 1, "move");
  nk.turnMatchPlay(id, ann, 99, "move");
  nk.turnMatchGet(id);
  nk.turnMatchList(ann);
  nk.turnMatchLeave(id, ann);
}
