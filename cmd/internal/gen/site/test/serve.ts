import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import sirv from "sirv";
import { htmlDir } from "../src/paths";

/** Serves the built site on a free port until the tests end. */
export default async function serve() {
  const server = createServer(sirv(htmlDir, { maxAge: 3600 }));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  process.env.SITE_URL = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return () => void server.close();
}
