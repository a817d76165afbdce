import { on } from "node:events";
import { addresses, type Player } from "./server";

/** Opens a player's realtime connection, as Nakama's SDKs do. The caller must close it. */
export async function connect({ token }: Player) {
  const socket = new WebSocket(`ws://${addresses().client}/ws?status=true&token=${token}`);
  await new Promise((opened, failed) => {
    socket.onopen = opened;
    socket.onerror = () => failed(new Error("the realtime connection did not open"));
  });
  let sent = 0;

  /** Sends a message, such as {party_create: {...}}, and returns the reply. */
  async function send<T>(message: object) {
    const cid = String(++sent);
    socket.send(JSON.stringify({ cid, ...message }));
    for await (const [event] of on(socket, "message", { close: ["close"] })) {
      const { data } = event as MessageEvent<string>;
      const reply = JSON.parse(data) as { cid?: string; error?: unknown };
      if (reply.error) throw new Error(data);
      if (reply.cid === cid) return reply as T;
    }
    throw new Error("the server closed the connection");
  }
  return { send, close: () => socket.close() };
}
