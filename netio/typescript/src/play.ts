import { invalid, ThrongError, toError } from "./errors.ts";
import { Match, matchType, type PlayOptions, type WatchTarget } from "./match.ts";
import type { CallOptions } from "./operation.ts";
import type { Session } from "./session.ts";
import { checkNames, parseId } from "./values.ts";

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
    let joined = session.streams.get(`match:${seat.id}`) as Match | undefined;
    if (joined?.isSpectator) {
      joined.leave().catch(() => {}); // the join waits for it, and reports any failure that matters
      joined = session.streams.get(joined.stream) as Match | undefined; // a "close" listener may have played
    }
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

/** Finds the match if only its code is known, and enters it as a spectator. */
export async function watch(
  session: Session,
  target: WatchTarget,
  options: Pick<CallOptions, "signal"> = {},
): Promise<Match> {
  checkNames(options, "signal");
  if (typeof target !== "object" || !target || !target.id === !target.module) {
    throw invalid("watch needs either { id } or { module, code }");
  }
  checkNames(target, "id module code");
  const found = target.module
    ? await session.api.match.findCode({ module: target.module, code: target.code }, options)
    : { id: parseId(target.id!), code: target.code };
  if (matchType(found.id) !== "authoritative") throw invalid("only an authoritative match has spectators");
  // After the server's refusal, the client would leave the match, and so give up the seat from before a reload.
  if (session.departures.unclaimed.get(`match:${found.id}`)?.present) {
    throw new ThrongError("FAILED_PRECONDITION", "the player has a seat in this match", { reason: "match.has_seat" });
  }
  const match = new Match(session, `match:${found.id}`, { ...options, hidden: true });
  match.watching = { code: found.code };
  return match.open();
}
