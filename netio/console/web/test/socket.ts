import { on, once } from "node:events";
import WebSocket from "ws";
import { addresses, type Player } from "./server";

/** Opens a player's realtime connection, as Nakama's SDKs do. The caller must close it. */
export async function connect({ token }: Player) {
  const socket = new WebSocket(`ws://${addresses().client}/ws?status=true&token=${token}`);
  await once(socket, "open");
  let sent = 0;

  /** Sends a message, such as {party_create: {...}}, and returns the reply. */
  async function send<T>(message: object) {
    const cid = String(++sent);
    socket.send(JSON.stringify({ cid, ...message }));
    for await (const [data] of on(socket, "message", { close: ["close"] })) {
      const reply = JSON.parse(String(data)) as { cid?: string; error?: unknown };
      if (reply.error) throw new Error(String(data));
      if (reply.cid === cid) return reply as T;
    }
    throw new Error("the server closed the connection");
  }
  return { send, close: () => socket.close() };
}
