// Runs the commands of the conformance suite in cmd/internal/e2e/sdk, which describes them.

import { setMaxListeners } from "node:events";
import { createInterface } from "node:readline";
import { connect, ThrongError } from "../dist/index.js";

const print = (line) => process.stdout.write(`${JSON.stringify(line)}\n`);
const camel = (name) => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());

const toJson = (value) =>
  JSON.stringify(value ?? {}, (_, v) => {
    if (typeof v === "bigint") return { $int: String(v) };
    return v instanceof Uint8Array ? { $bytes: Buffer.from(v).toString("hex") } : v;
  });

const fromJson = (text) =>
  JSON.parse(text, (_, v) => (v?.$int ? BigInt(v.$int) : v?.$bytes !== undefined ? Buffer.from(v.$bytes, "hex") : v));

// Stand-ins for a browser's window and document, and for a wall clock that can be set.
const [page, wallClock] = [new EventTarget(), Date.now];
setMaxListeners(0, page);
globalThis.document = page;
globalThis.addEventListener = page.addEventListener.bind(page);
let clockOffset = 0;
Date.now = () => wallClock() + clockOffset;

function identity(provider, secret, second) {
  if (provider === "gameCenter") {
    const [playerId, bundleId, timestampSeconds, salt, signature, publicKeyUrl] = secret.split(" ");
    return { gameCenter: { playerId, bundleId, timestampSeconds, salt, signature, publicKeyUrl } };
  }
  if (provider === "provider") return { provider: "mock", payload: { id: secret } };
  if (provider === "email") return { email: secret, password: second };
  if (provider === "token") return { token: secret, refreshToken: second || undefined };
  const tokens = [secret, second];
  return provider === "jwtSource" ? { jwt: async () => tokens.shift() } : { [provider]: secret };
}

const stored = new Map();
const storeNamed = (name) => ({
  getItem: (key) => stored.get(name + key) ?? null,
  setItem: (key, value) => stored.set(name + key, value),
  removeItem: (key) => stored.delete(name + key),
});

class Player {
  joined = {};
  calls = new AbortController();
  matches = [];
  signalled = { signal: this.calls.signal };

  constructor(emit) {
    this.emit = emit;
  }

  async connect(addresses, provider, secret, second, apiKey, patience, timeout, store) {
    const settings = { apiKey: apiKey || undefined, patience: Number(patience), timeout: Number(timeout) };
    settings.gameVersion = "1.5";
    if (store) settings.resume = storeNamed(store);
    const client = (this.client = await connect(addresses, { ...identity(provider, secret, second), ...settings }));
    client.on("state", (state) => this.emit(`state ${state}`));
    client.on("maintenance", (notice) => this.emit(`maintenance ${notice?.message ?? "over"}`));
    client.on("sessionLost", () => this.emit("sessionLost"));
    client.on("notification", (n) => this.emit(`notification ${n.subject}`));
    client.on("tokens", ({ token }) => this.emit(`token ${token}`));
    client.on("matched", ({ match }) => this.matches.push(match));
    client.on("status", (status) => (this.followed = status));
    client.on("error", (error) => this.emit(`error ${error.message}`));
    return client.userId;
  }

  session = () => this.client.sessionId;
  tokens = () => `${this.client.tokens.token} ${this.client.tokens.refreshToken}`;
  restored = () => `${this.client.restored.matches} ${this.client.restored.parties}`;
  code = () => this.joined.match.code;
  spectating = () => this.joined.match.isSpectator;
  close = () => this.client.close();
  abort = () => this.calls.abort();
  link = (provider, secret) => this.client.link(identity(provider, secret));
  unlink = (provider, secret) => this.client.unlink(identity(provider, secret));
  importFriends = (provider, secret) => this.client.importFriends(identity(provider, secret));
  wake = (event) => void (event ? page.dispatchEvent(new Event(event)) : this.client.wake());
  moveClock = (ms) => void (clockOffset += Number(ms));
  save = (key, value, version) => this.client.save("saves", key, JSON.parse(value), { version });
  load = async (key) => JSON.stringify(await this.client.load("saves", key));
  setStatus = (status) => this.client.setStatus(status);
  follow = async (user) => void ([this.followed] = await this.client.follow([user]));
  status = () => (this.followed.online ? this.followed.status : "offline");
  pushes = () => void this.client.on("push", (p) => this.emit(`push ${p.name.replace(/[._]/g, "")} ${toJson(p.body)}`));

  async submit(board, score) {
    return (await this.client.board.submit({ board, score: BigInt(score) }, this.signalled)).score;
  }

  async call(name, payload, idempotent) {
    const options = { ...this.signalled, idempotent: !!idempotent };
    return JSON.stringify(await this.client.call(name, JSON.parse(payload), options));
  }

  async op(name, request) {
    const [feature, method] = camel(name).split(".");
    if (!this.client[feature]?.[method]) throw new ThrongError("UNIMPLEMENTED", `the SDK has no method for ${name}`);
    return toJson(await this.client[feature][method](fromJson(request)));
  }

  async profile(username, group) {
    await this.client.updateProfile({ username, displayName: "Zoë", location: "Oslo" });
    const { displayName, location, wallet, identities } = await this.client.me();
    const lists = [await this.client.friends(), await this.client.groupMembers(group)];
    return [displayName, location, wallet.coins, identities[0].provider, ...lists.flat().map((u) => u.username)].join(
      " ",
    );
  }

  async configure() {
    const { party } = this.joined;
    await Promise.all([party.update({ open: true }), party.update({ label: "x" })]);
    return `${party.settings.open} ${party.settings.label}`;
  }

  async purchase(store, receipt, signature) {
    const [purchase] = await this.client.purchases.validate(store, receipt, { signature: signature || undefined });
    return `${purchase.productId} ${purchase.seenBefore}`;
  }

  async subscribe(receipt) {
    const { productId, active } = await this.client.purchases.validateSubscription("apple", receipt);
    return `${productId} ${active}; ${(await this.client.purchases.subscriptions()).map((s) => s.productId)}`;
  }

  async matchmake(pool, size) {
    const ticket = { query: `+properties.pool:${pool}`, properties: { pool }, min: Number(size) };
    return (await (this.joined.party ?? this.client).matchmake(ticket, this.signalled)).match;
  }

  async matched() {
    while (this.matches.length === 0) await new Promise((resolve) => setTimeout(resolve, 10));
    return this.matches.shift();
  }

  async cancelJoin(kind, name, ms, again) {
    const stop = new AbortController();
    const first = this.join(kind, name, "", stop.signal).then(
      () => true,
      (e) => e.code !== "CANCELLED" && Promise.reject(e),
    );
    const pause = new Promise((resolve) => (ms > 0 ? setTimeout(resolve, ms) : setImmediate(resolve)));
    if (await Promise.race([first, pause])) void this.leave(kind);
    stop.abort();
    if (again) await this.join(kind, name, "");
  }

  async join(kind, name, option, signal) {
    const { client, emit } = this;
    const stream = await {
      room: () => client.joinRoom(name, { history: Number(option), signal }),
      direct: () => client.joinDirect(name),
      group: () => client.joinGroupChat(name),
      match: () => (name ? client.joinMatch(name, { metadata: { pass: option }, signal }) : client.createMatch()),
      play: () => client.play(name, { code: option || undefined }),
      playCode: () => client.play(name, { code: option }),
      playSeated: () => client.play(name, this.seats),
      playExisting: () => client.play(name, { code: option, create: false }),
      playNew: () => client.play(name, { newCode: true }),
      playMode: () => client.play(name, { options: { mode: option } }),
      watch: () => client.watch({ id: name, code: option || undefined }),
      watchCode: () => client.watch({ module: name, code: option }),
      partyPlayNew: () => this.joined.party.play(name, { newCode: true }),
      partyPlay: () => this.joined.party.play(name, { code: option || undefined }),
      named: () => client.createMatch({ name }),
      party: () => (name ? client.joinParty(name, { signal }) : client.createParty({ open: option === "open" })),
      turn: () => client.joinTurnMatch(name),
    }[kind]();
    kind = /play|watch/i.test(kind) ? "match" : ({ direct: "room", group: "room", named: "match" }[kind] ?? kind);
    // The members come from the events, so that the suite checks those too.
    const members = new Map(stream.members.map((m) => [m.session, m.user]));
    stream.on("join", (m) => members.set(m.session, m.user));
    stream.on("leave", (m) => members.delete(m.session));
    stream.on("close", () => emit(`${kind} close`));
    stream.on("close", (e) => e?.reason && emit(`ended ${kind} ${e.reason} ${e.result ?? ""}`));
    for (const name of ["away", "back"]) stream.on(name, (m) => emit(`presence ${kind} ${name} ${m.user}`));
    stream.on("message", (m) => emit(`message ${m.seq} ${m.content}`));
    stream.on("change", (m) => emit(`change ${m.seq} ${m.content}`));
    stream.on("signal", (s) => emit(`signal ${s.content}`));
    stream.on("gone", (count) => emit(`gone ${count}`));
    stream.on("reset", (after) => emit(`reset ${after}`));
    stream.on("seated", (name, { code }) => {
      this.seats = { code };
      emit(`seated ${name} ${code ?? ""}`);
    });
    for (const name of ["echo", "constructor"])
      stream.onMessage?.(name, (d) => emit(`named ${name} ${JSON.stringify(d ?? null)}`));
    stream.on("data", (d) => emit(`${kind} data ${d.opCode} ${Buffer.from(d.data)}`));
    stream.on("shared", (now) => emit(`shared ${JSON.stringify(now)}`));
    stream.on("request", (player) => emit(`request ${player.session}`));
    this.joined[kind] = Object.assign(stream, { announced: members });
    return stream.id;
  }

  members(kind) {
    const { announced, members } = this.joined[kind];
    const [fromEvents, listed] = [[...announced.values()], members.map((m) => m.user)].map((u) => u.sort().join(" "));
    return fromEvents === listed ? listed : `the events gave ${fromEvents}, but the list has ${listed}`;
  }

  each() {
    const says = (what) => (_, key) => this.emit(`each ${what} ${key}`);
    this.joined.match.each((s) => s.units, { add: says("add"), change: says("change"), remove: says("remove") });
  }

  smooth() {
    const { match } = this.joined;
    const draw = (options) => match.smooth((s) => s.units, options);
    return [match.time(), draw(), draw({ angle: 360 }), draw({ snap: 99 }), match.time(), match.roundTrip].join(" ");
  }

  async ask(name, data) {
    const answer = await this.joined.match.call(name, JSON.parse(data), this.signalled);
    return `${JSON.stringify(answer ?? null)} ${this.shared()}`;
  }

  async askMany(count) {
    const refused = ({ code }) => (this.emit(`refused ${code}`), code);
    const calls = Array.from({ length: Number(count) }, () => this.joined.match.call("add").catch(refused));
    return (await Promise.all(calls)).join(" ");
  }

  shared = () => JSON.stringify(this.joined.match.shared);
  leave = (kind) => this.joined[kind].leave();
  say = async (text) => (await this.joined.room.send(text)).seq;
  edit = (seq, text) => this.joined.room.update(Number(seq), text);
  signal = (text) => this.joined.room.signal(text);
  send = (kind, opCode, text) => this.joined[kind].send(BigInt(opCode), text);
  sendToNobody = (kind, opCode, text) =>
    [[], undefined, null].map((to) => this.joined[kind].send(BigInt(opCode), text, to)).at(0);
  tell = (name, data) => this.joined.match.send(name, JSON.parse(data));
  accept = (session) => this.joined.party.accept({ session });
  decline = (session) => this.joined.party.remove({ session });
  leading = () => this.joined.party.leading;
  view = () => this.joined.turn.view.data;
  play = async (move) => (await this.joined.turn.play(move)).data;
}

const players = new Map();

async function run({ id, player, do: command, args }) {
  if (command === "connect") players.set(player, new Player((value) => print({ player, value })));
  try {
    print({ id, value: String((await players.get(player)[command](...args)) ?? "") });
  } catch (error) {
    if (!(error instanceof ThrongError)) throw error;
    const { code, message, reason, outcomeUnknown } = error;
    print({ id, error: { code, message, reason, unknown: outcomeUnknown } });
  }
}

for await (const line of createInterface({ input: process.stdin })) void run(JSON.parse(line));
process.exit();
