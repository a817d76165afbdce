// The arena page, where the player follows the pointer. URL parameters: node (repeatable), and
// optionally name, match, key and ping-timeout.
import { $, make, onSubmit } from '../together/dom.mjs';
import { run } from './runner.mjs';

const asked = new URLSearchParams(location.search);
const newsMax = 8;
let goal;

$('#field').onpointermove = $('#field').onpointerdown = ({ clientX, clientY }) => {
  const { left, top, width, height } = $('#field').getBoundingClientRect();
  const within = (part) => 100 * Math.min(1, Math.max(0, part));
  goal = { x: within((clientX - left) / width), y: within((clientY - top) / height) };
};

function dot(text, { x, y }, kind) {
  const made = make('b', text);
  Object.assign(made, { className: kind, style: `left: ${x}%; top: ${y}%` });
  return made;
}

function sees({ tick, coin, players }, me) {
  $('#tick').textContent = tick;
  $('#field').replaceChildren(dot('', coin, 'coin'),
    ...Object.entries(players).map(([user, p]) => dot(`${p.name} ${p.coins}`, p, user === me ? 'me' : '')));
}

function told(what, about) {
  const text = {
    joined: `You play at ${about.node}`,
    refused: 'That was too far: you are put back',
    'sent off': `${about.name} is sent off for running too fast`,
    resumed: `The match has lost its node, and goes on from tick ${about.tick}`,
    lost: `${about.node}: ${about.message}`,
  }[what] ?? `Error: ${about.message ?? about}`;
  $('#news').replaceChildren(make('li', text), ...[...$('#news').children].slice(0, newsMax - 1));
}

async function play(name) {
  $('#login').hidden = true;
  const nodes = asked.has('node') ? asked.getAll('node') : ['http://127.0.0.1:7400'];
  const key = asked.get('key') ?? undefined;
  const pingTimeout = Number(asked.get('ping-timeout')) || undefined;
  await run({ name, nodes, key, match: asked.get('match'), pingTimeout, goal: () => goal, sees, told })
    .catch(() => told('error', 'you cannot log in with that name'));
  $('#login').hidden = false;
}

onSubmit('#login', play);
if (asked.has('name')) play(asked.get('name')); else $('#login').hidden = false;
