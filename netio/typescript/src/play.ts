import { toError } from "./errors.ts";
import { Match, type PlayOptions } from "./match.ts";
import type { Session } from "./session.ts";
import { checkNames } from "./values.ts";

/** How often play asks for a seat, because a match can end or fill up before the player has joined it. */
const TRIES_MAX = 5;

/** Gets a seat, also for the other members of a party, and joins the match. */
export async function play(session: Session, module: string, given: PlayOptions = {}, party?: string): Promise<Match> {
  checkNames(given, "code options signal status hidden");
  const { code, options, ...rest } = given;
  for (let tries = 1; ; tries++) {
    const { id } = await session.api.match.play({ module, code, params: options, party }, { signal: given.signal });
    const joined = session.streams.get(`match:${id}`) as Match | undefined;
    try {
      return await (joined?.opening ??
        new Match(session, `match:${id}`, { ...rest, metadata: options } as object).open());
    } catch (cause) {
      const error = toError(cause);
      const lostSeat =
        error.code === "NOT_FOUND" || error.reason === "match.no_seat" || error.reason === "match.finished";
      if (!lostSeat || tries === TRIES_MAX) throw error;
    }
  }
}
