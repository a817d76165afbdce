// Reloads, duplicates and closes tabs of Chromium during a match. The arguments are a server with the modules of the
// conformance suite, and the browser's path.

/* global client, match, party, found, window, document */
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { createRequire } from "node:module";

const { chromium } = createRequire(new URL("../../console/web/", import.meta.url))("@playwright/test");
const [address, executablePath] = process.argv.slice(2);

const game = `<body><script type="module">
  import { connect } from "/index.js";
  const show = (text) => document.body.append(text + ";");
  const client = await connect("${address}", { device: "the-device-of-" + location.search });
  window.join = async (matchId, partyId) => {
    [window.match, window.party] = await Promise.all([
      client.joinMatch(matchId, { metadata: { pass: "" } }),
      partyId ? client.joinParty(partyId) : client.createParty({ size: 2, open: true }),
    ]);
    for (const name of ["away", "back"]) match.on(name, () => show(name));
    match.onJson(1, show);
    return party.id;
  };
  const { matches, parties } = client.restored;
  if (matches.length > 0) {
    // React's strict mode cancels the first attempt.
    const first = new AbortController();
    client.joinParty(parties[0], { signal: first.signal }).catch(() => {});
    await null;
    first.abort();
    await join(matches[0], parties[0]);
    match.send(1, '"playing on"');
  }
  window.client = client;
</script>`;

const files = createServer(async ({ url }, reply) => {
  const script = /^\/[\w.]+\.js$/.test(url);
  reply.setHeader("content-type", script ? "text/javascript" : "text/html");
  reply.end(script ? await readFile(new URL(`../dist${url}`, import.meta.url)) : game);
});
await once(files.listen(0, "127.0.0.1"), "listening");
const browser = await chromium.launch({ executablePath });
const context = await browser.newContext();
context.setDefaultTimeout(90_000);
context.on("weberror", (event) => console.log(event.error()));

const ready = (tab) => tab.waitForFunction(() => window.client).then(() => tab);
const shows = (tab, text) => tab.waitForFunction((text) => document.body.innerText.includes(text), text);
const sessionOf = (tab) => tab.evaluate(() => client.sessionId);
const join = (tab, ...ids) => tab.evaluate((ids) => window.join(...ids), ids);

async function open(name) {
  const tab = await context.newPage();
  await tab.goto(`http://127.0.0.1:${files.address().port}/?${name}`);
  return ready(tab);
}

async function timed(what, act) {
  const start = Date.now();
  await act();
  console.log(`${what}: ${Date.now() - start} ms`);
}

try {
  const [ada, bob, cy] = [await open("ada"), await open("bob"), await open("cy")];
  const matchId = await ada.evaluate(() => client.call("duel", "plain"));
  const [partyId, session] = [await join(ada, matchId), await sessionOf(ada)];
  await join(bob, matchId, partyId);
  await assert.rejects(
    cy.evaluate((id) => client.joinMatch(id, { metadata: { pass: "" } }), matchId),
    /rejected/,
  );

  await timed("the leader reloads in a full match, and the opponent gets her next move", async () => {
    await ada.reload();
    await shows(bob, "playing on");
  });
  await ada.waitForFunction(() => window.party?.leading && match.members.length === 2);
  assert.equal(await sessionOf(await ready(ada)), session);
  await Promise.all([shows(bob, "away"), shows(bob, "back")]);
  console.log(`she still leads; the opponent's page shows: ${await bob.innerText("body")}`);

  const [copy] = await Promise.all([context.waitForEvent("page"), ada.evaluate(() => void window.open(document.URL))]);
  assert.notEqual(await sessionOf(await ready(copy)), session);
  assert.equal(await ada.evaluate(() => client.state), "connected");
  console.log("a duplicated tab has its own session");

  await ada.evaluate(() => client.matchmaker.add({ id: crypto.randomUUID() }));
  await timed("she closes her tab, and the other member leads", async () => {
    await ada.close();
    await bob.waitForFunction(() => party.leading);
  });
  await timed("his party is matched, without her and her ticket", async () => {
    await bob.evaluate(() => void (window.found = party.matchmake()));
    const ids = [await cy.evaluate(() => client.matchmake()), await bob.evaluate(() => found)].map((m) => m.match);
    assert.equal(ids[0], ids[1]);
  });
  await timed("a third player takes her seats in the party and the match", () => join(cy, matchId, partyId));
} finally {
  await browser.close();
  files.close();
}
