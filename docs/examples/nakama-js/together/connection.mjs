// Client failover. Nakama's client uses one address and does not reconnect, so this module connects
// to another node and lets the game rejoin its chats and matches.
import { Client } from '@heroiclabs/nakama-js';

const connectIn = 3000; // connect timeout per node, in ms
const pause = 300; // ms before trying the next node

/**
 * One connection. Reconnecting creates a new Place.
 *
 * @typedef {object} Place
 * @property {string} node the URL of the node
 * @property {Client} client
 * @property {import('@heroiclabs/nakama-js').Socket} socket
 * @property {import('@heroiclabs/nakama-js').Session} session
 * @property {Promise<never>} lost rejects on disconnect; pending socket requests never settle
 */

/**
 * Keeps a player connected, trying the nodes in rotation. It runs forever, unless the login is rejected.
 *
 * @param {string[]} nodes node URLs
 * @param {string} apiKey
 * @param {object} game
 * @param {(client: Client) => Promise<import('@heroiclabs/nakama-js').Session>} game.logIn
 * @param {object} game.hears socket handlers, such as onchannelmessage
 * @param {(place: Place) => Promise<void>} game.enter joins chats and matches after each connect
 * @param {(node: string, why: any) => void} game.lost is called when a connection fails
 * @param {number} [game.pingTimeout] how long a node may be silent before the player leaves it, in ms
 */
export async function stayConnected(nodes, apiKey, game) {
  const { pingTimeout = 3000 } = game;
  let session;
  for (let turn = 0; ; turn++) {
    const node = nodes[turn % nodes.length];
    const { protocol, hostname, port } = new URL(node);
    const secure = protocol === 'https:';
    const client = new Client(apiKey, hostname, port || (secure ? '443' : '80'), secure);
    const socket = client.createSocket(secure);
    socket.setHeartbeatTimeoutMs(pingTimeout);
    try {
      if (!session || session.isexpired(Date.now() / 1000 + 60)) session = await game.logIn(client);
      // A crashed node closes the socket. An unreachable one is detected by the ping timeout.
      const lost = new Promise((_, fail) => {
        const tell = () => fail(new Error('the connection was lost, and with it the answer'));
        Object.assign(socket, game.hears, { ondisconnect: tell, onheartbeattimeout: tell });
      });
      lost.catch(() => {}); // avoid an unhandled rejection
      await socket.connect(session, true, connectIn).catch(() => { throw new Error('it does not answer'); });
      await Promise.race([game.enter({ node, client, socket, session, lost }), lost]);
      await lost;
    } catch (error) {
      if (!session && error.status < 500) throw error; // every node would reject this login
      game.lost(node, error);
      for (const handler of Object.keys(game.hears)) socket[handler] = () => {}; // a slow node may still send
      socket.disconnect(false); // still open if game.enter failed
      await new Promise((wake) => setTimeout(wake, pause));
    }
  }
}
