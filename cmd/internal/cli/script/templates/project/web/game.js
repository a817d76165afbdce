// The game's client. It sends the player's steps and draws the race, whose rules are in ../modules.
// The SDK reconnects and rejoins the match by itself, so there is no code for that here.
/* global Throng */

const STEP = 1; // The op codes of the race's messages.
const VIEW = 2;
const CALLS = { off: "Waiting for the other player…", green: "Run!", yellow: "Careful…", red: "Stop!" };

// For a cluster, open index.html?nodes=127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420.
// Fix the addresses before you publish the game, or a link could send the login to another server.
const nodes = new URLSearchParams(location.search).get("nodes") ?? "ws://127.0.0.1:7400";

const $ = (id) => document.getElementById(id);
// Players choose their names, so always show them with textContent and never with innerHTML.
const nameOf = (player) => player.displayName || player.username;
let client;

async function main() {
  // The device id is the player's secret. Each tab has its own; use localStorage for one per browser.
  sessionStorage.device ??= Throng.newId();
  client = await Throng.connect(nodes, { device: sessionStorage.device });
  client.on("state", showConnection);
  showConnection(client.state);
  showLeaders().catch(showError);

  $("name").value = sessionStorage.name ?? "";
  $("play").onsubmit = (event) => {
    event.preventDefault();
    play(findRace);
  };
  // After a reload, return to the race.
  if (sessionStorage.match) play(() => client.joinMatch(sessionStorage.match));
  else $("play").hidden = false;
}

async function findRace() {
  sessionStorage.name = $("name").value;
  await client.account.displayName({ name: sessionStorage.name });
  $("status").textContent = "Looking for an opponent…";
  return client.findMatch();
}

// Joins a match, plays it to the end, and offers the next one.
async function play(join) {
  $("play").hidden = true;
  $("error").textContent = "";
  $("lanes").replaceChildren();
  try {
    const match = await join();
    sessionStorage.match = match.id;
    $("step").onclick = () => match.send(STEP);
    $("step").disabled = false;
    await new Promise((resolve, reject) => {
      match.on("close", reject);
      match.onJson(VIEW, (view) => {
        draw(view, match.members);
        if (view.winner || view.ended) resolve();
      });
    });
    await Promise.all([match.leave(), showLeaders()]);
  } catch (error) {
    showError(error);
  }
  sessionStorage.removeItem("match");
  $("step").disabled = true;
  $("play").hidden = false;
}

function draw(view, members) {
  const users = Object.keys(view.steps).sort();
  for (const [i, user] of users.entries()) {
    const lane = $("lanes").children[i] ?? $("lanes").appendChild($("lane").content.firstElementChild.cloneNode(true));
    const member = members.find((member) => member.user === user);
    if (member) lane.querySelector(".name").textContent = nameOf(member);
    lane.querySelector(".runner").textContent = user === view.winner ? "🏆" : view.caught[user] ? "💥" : "🏃";
    lane.classList.toggle("mine", user === client.userId);
    lane.style.setProperty("--progress", view.steps[user] / view.goal);
  }
  $("light").className = view.winner || view.ended ? "off" : view.light;
  $("status").textContent = describe(view);
}

function describe(view) {
  if (view.winner) return view.winner === client.userId ? "You win!" : "You lose.";
  if (view.ended) return "Nobody moved, so the race has ended.";
  return view.caught[client.userId] ? "Caught! Back you go." : CALLS[view.light];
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

main().catch((error) => {
  showConnection("closed", { message: `${error.message}. Run "throng serve --watch", and reload this page.` });
});
