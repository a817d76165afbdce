// The arena client, shared by the page and the bots.
import { stayConnected } from '../together/connection.mjs';

// These must match modules/arena.lua.
const opMove = 1, opWorld = 2, opRefused = 3, opSentOff = 4;
const opResumed = -1; // sent by Throng when the match resumes from a checkpoint
const step = 0.95; // a little less than is allowed in a tick

/**
 * Plays until the program exits. Moves apply locally at once, and the server corrects illegal ones.
 *
 * @param {object} player
 * @param {string} player.name
 * @param {string[]} player.nodes node URLs
 * @param {string} [player.key] the API key
 * @param {string} [player.match] the id of an arena; without one the server finds one
 * @param {number} [player.haste] speed multiplier; above 1 is cheating
 * @param {number} [player.pingTimeout] see stayConnected
 * @param {(world: object) => ({x: number, y: number} | undefined)} player.goal returns the target for this tick
 * @param {(world: object, me: string) => void} [player.sees] is called for each tick
 * @param {(what: string, about: object) => void} player.told joined, refused, sent off, resumed, lost, or error
 */
export function run({ name, nodes, key = 'defaultkey', match, haste = 1, pingTimeout, goal, sees, told }) {
  let place, at, putBack; // putBack counts the position corrections seen so far

  function tick(world) {
    const me = place.session.user_id, seen = world.players[me];
    if (!seen) return;
    if (!at || putBack !== seen.put_back) [at, putBack] = [seen, seen.put_back];
    const to = goal(world) ?? at, far = Math.hypot(to.x - at.x, to.y - at.y);
    if (far > 0) {
      const part = Math.min(1, step * haste / far);
      at = part === 1 ? to : { x: at.x + (to.x - at.x) * part, y: at.y + (to.y - at.y) * part };
      place.socket.sendMatchState(match, opMove, JSON.stringify({ x: at.x, y: at.y, put_back: putBack }))
        .catch((error) => told('error', error));
    }
    sees?.({ ...world, players: { ...world.players, [me]: { ...seen, x: at.x, y: at.y } } }, me);
  }

  function onmatchdata({ op_code: op, data }) {
    const said = JSON.parse(new TextDecoder().decode(data));
    if (op === opWorld) tick(said);
    if (op === opSentOff) told('sent off', said);
    if (op === opRefused) told('refused', said);
    if (op === opResumed) {
      at = undefined; // recent moves were lost; take the position from the next tick
      told('resumed', said);
    }
  }

  return stayConnected(nodes, key, {
    logIn: (client) => client.authenticateCustom(`arena-${name}`, true, name),
    hears: { onmatchdata },
    pingTimeout,
    async enter(now) {
      [place, at] = [now, undefined];
      match ??= (await place.socket.rpc('arena_find')).payload;
      await place.socket.joinMatch(match).catch((error) => {
        if (error.code === 4) match = undefined; // the match has ended, so find another
        throw error;
      });
      told('joined', { match, node: place.node });
    },
    lost: (node, why) => told('lost', { node, message: why.message }),
  });
}
