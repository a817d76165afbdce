// The game's client. It sends the player's steps and draws the race, whose rules are in ../modules.
// The SDK keeps match.shared current, also after a lost connection, so there is no code for that here.
/* global Throng */

const CALLS = { off: "Waiting for the other player…", green: "Run!", yellow: "Careful…", red: "Stop!" };

// For a cluster, open index.html?nodes=127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420.
// Fix the addresses before you publish the game, or a link could send the login to another server.
const nodes = new URLSearchParams(location.search).get("nodes") ?? "ws://127.0.0.1:7400";

const $ = (id) => document.getElementById(id);
// Players choose their names, so always show them with textContent and never with innerHTML.
const nameOf = (player) => player.displayName || player.username;
let client, match;

async function main() {
  // The device id is the player's secret. Leave out "tab" for one player per browser.
  client = await Throng.connect(nodes, { device: Throng.deviceId("race", "tab") });
  client.on("state", showConnection);
  showConnection(client.state);
  showLeaders().catch(showError);

  $("name").value = (await client.me()).displayName ?? "";
  $("play").onsubmit = (event) => {
    event.preventDefault();
    play(findRace);
  };
  // After a reload, return to the race.
  if (client.restored.matches[0]) play(() => client.joinMatch(client.restored.matches[0]));
  else $("play").hidden = false;
}

async function findRace() {
  await client.account.displayName({ name: $("name").value });
  $("status").textContent = "Looking for an opponent…";
  return client.play("race");
}

// Joins a match, plays it to the end, and offers the next one.
async function play(join) {
  $("play").hidden = true;
  $("error").textContent = "";
  $("lanes").replaceChildren();
  try {
    match = await join();
    $("step").onclick = () => match.send("step");
    $("step").disabled = false;
    match.each((s) => s.runners, { add: (_, user) => addLane(user), remove: (_, user) => $(user).remove() });
    match.on("shared", ({ race }) => ($("light").className = race.winner ? "off" : race.light));
    const ending = await new Promise((resolve) => match.on("close", resolve));
    if (ending.reason === "match.reseated") return play(() => client.play("race")); // another player is waiting
    if (!ending.result) throw ending;
    $("status").textContent = ending.result === client.userId ? "You win!" : "You lose.";
    await showLeaders();
  } catch (error) {
    showError(error);
  }
  $("step").disabled = true;
  $("play").hidden = false;
}

function addLane(user) {
  const lane = $("lanes").appendChild($("lane").content.firstElementChild.cloneNode(true));
  lane.classList.toggle("mine", (lane.id = user) === client.userId);
}

function draw() {
  requestAnimationFrame(draw);
  for (const lane of $("lanes").children) {
    const { race, runners, greenAt } = match.shared;
    const member = match.members.find((member) => member.user === lane.id);
    if (member) lane.firstChild.textContent = nameOf(member);
    lane.lastChild.textContent = lane.id === race.winner ? "🏆" : runners[lane.id].caught ? "💥" : "🏃";
    lane.style.setProperty("--progress", match.smooth((s) => s.runners[lane.id].steps) / race.goal);
    const call = greenAt ? `Caught! Green in ${Math.ceil((greenAt - match.time()) / 100) / 10} s` : CALLS[race.light];
    if (!match.closed) $("status").textContent = call;
    $("connection").dataset.ping = ` · ${match.roundTrip.toFixed()} ms`;
  }
}

async function showLeaders() {
  const { records } = await client.board.page({ board: "wins", limit: 5 });
  const row = (r) => Object.assign(document.createElement("li"), { textContent: `${nameOf(r)}: ${r.score}` });
  $("leaders").replaceChildren(...records.map(row));
}

function showConnection(state, reason) {
  $("connection").className = state;
  $("connection").textContent = state === "connected" ? `connected to ${client.address}` : state;
  if (state === "closed" && reason) showError(reason);
}

function showError(error) {
  $("error").textContent = error.message;
}

addEventListener("keydown", (event) => {
  if (event.code !== "Space" || $("step").disabled) return;
  event.preventDefault();
  $("step").blur(); // A focused button would also be clicked when the key is released.
  if (!event.repeat) $("step").click();
});

draw();
main().catch((error) => {
  showConnection("closed", { message: `${error.message}. Run "throng serve --watch", and reload this page.` });
});
