import { invalid, toError } from "./errors.ts";
import { Match, type PlayOptions } from "./match.ts";
import type { Session } from "./session.ts";
import { checkNames } from "./values.ts";

/** How often play asks for a seat, because a match can end, fill up or refuse the player before the join. */
const TRIES_MAX = 5;

/** Gets a seat, also for the other members of a party, and joins the match. */
export async function play(session: Session, module: string, given: PlayOptions = {}, party?: string): Promise<Match> {
  checkNames(given, "code create newCode options signal status hidden");
  const { code: givenCode, create, newCode, options, ...rest } = given;
  // A missing input, such as an empty text field, must not lead into a match with strangers.
  if (givenCode !== undefined && !givenCode && create !== false) {
    throw invalid("the code is empty: omit it for a public match");
  }
  const code = givenCode || undefined;
  const request = { module, code, params: options, party, existing: create === false || undefined, newCode };
  for (let tries = 1; ; tries++) {
    const seat = await session.api.match.play(request, { signal: given.signal });
    const joined = session.streams.get(`match:${seat.id}`) as Match | undefined;
    const match = joined ?? new Match(session, `match:${seat.id}`, { ...rest, metadata: options } as object);
    match.code = seat.code;
    if (!joined) match.movable = true;
    try {
      return await (match.opening ?? match.open());
    } catch (cause) {
      const error = toError(cause);
      const lostSeat =
        error.code === "NOT_FOUND" || error.reason === "match.no_seat" || error.reason === "match.finished";
      if (!lostSeat || tries === TRIES_MAX) throw error;
    }
  }
}
