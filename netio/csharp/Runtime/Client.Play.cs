#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    // This part of Client finds, creates and watches authoritative matches.
    public sealed partial class Client
    {
        // A match can end, fill up or refuse the player before the join.
        private const int PlayTriesMax = 5;

        /// <summary>
        /// Joins an open match of one of the game's handlers, or creates one. A player who has a seat gets that match
        /// again, so a restarted game makes the same call.
        /// </summary>
        /// <param name="name">The handler's name.</param>
        /// <param name="code">
        /// Players with the same code get the same match. Case, spaces and hyphens do not count.
        /// An empty code is an error.
        /// </param>
        /// <param name="options">Passed to the handler's join, and to its state if the match is created.</param>
        /// <param name="cancel">Stops the call.</param>
        public Task<Match> PlayAsync(string name, string? code = null,
            IReadOnlyDictionary<string, string>? options = null, CancellationToken cancel = default) =>
            Play(name, code, Creation.IfNeeded, options, null, cancel);

        /// <summary>Like PlayAsync, but fails with Reasons.MatchUnknownCode unless a match has the code.</summary>
        public Task<Match> PlayExistingAsync(string name, string code,
            IReadOnlyDictionary<string, string>? options = null, CancellationToken cancel = default) =>
            Play(name, code, Creation.Never, options, null, cancel);

        /// <summary>Like PlayAsync, but creates a match with an unused code, which its Code then has.</summary>
        public Task<Match> PlayNewCodeAsync(string name, IReadOnlyDictionary<string, string>? options = null,
            CancellationToken cancel = default) =>
            Play(name, null, Creation.NewCode, options, null, cancel);

        /// <summary>
        /// Watches an authoritative match whose definition admits spectators. A spectator gets the parts and the
        /// messages that are for everyone, and the players do not see it.
        /// </summary>
        /// <param name="id">The match's id.</param>
        /// <param name="code">Required if the match has a code.</param>
        /// <param name="cancel">Stops the call.</param>
        public Task<Match> WatchAsync(Guid id, string? code = null, CancellationToken cancel = default) =>
            Loop.Run(async () =>
            {
                if (!global::Throng.Match.IsAuthoritative(id))
                    throw ThrongException.Invalid("only an authoritative match has spectators");
                // After the server's refusal, the client would leave, and so give up the seat from before a restart.
                if (Departures.Unclaimed.TryGetValue(StreamId.Match(id), out var earlier) && earlier.Present)
                    throw new ThrongException(ErrorCode.FailedPrecondition, "the player has a seat in this match")
                    { Reason = Reasons.MatchHasSeat };
                var match = new Match(this, id, new() { Hidden = true }) { IsSpectator = true, WatchCode = code };
                return await Open(match, cancel);
            });

        /// <summary>Watches the match of a handler that has this code.</summary>
        public Task<Match> WatchAsync(string name, string code, CancellationToken cancel = default) =>
            Loop.Run(async () =>
            {
                var found = await Match.FindCodeAsync(name, code, cancel);
                return await WatchAsync(found.Id, found.Code, cancel);
            });

        internal enum Creation { IfNeeded, Never, NewCode }

        /// <summary>The handler in whose public match a party has got seats. Its event has an empty code.</summary>
        internal string? SeatedInPublic { get; set; }

        internal Task<Match> Play(string name, string? code, Creation creation,
            IReadOnlyDictionary<string, string>? options, Guid? party, CancellationToken cancel) => Loop.Run(async () =>
        {
            // A missing input, such as an empty text field, must not lead into a match with strangers.
            if (code == "" && creation == Creation.IfNeeded && name != SeatedInPublic)
                throw ThrongException.Invalid("the code is empty: omit it for a public match");
            SeatedInPublic = null;
            var json = options == null ? "" : Json.Object(options.Select(o => (o.Key, Json.Quote(o.Value))));
            for (var tries = 1; ; tries++)
            {
                var seat = await Match.PlayAsync(name, code == "" ? null : code, json, party: party, cancel: cancel,
                    existing: creation == Creation.Never ? true : null,
                    newCode: creation == Creation.NewCode ? true : null);
                try
                {
                    var match = await TakeSeat(seat.Id, options, cancel);
                    match.Code = seat.Code ?? "";
                    return match;
                }
                catch (ThrongException e) when (tries < PlayTriesMax &&
                    (e.Code == ErrorCode.NotFound || e.Reason is Reasons.MatchNoSeat or Reasons.MatchFinished))
                { }
            }
        });

        private Task<Match> TakeSeat(Guid id, IReadOnlyDictionary<string, string>? options, CancellationToken cancel)
        {
            Streams.TryGetValue(StreamId.Match(id), out var joined);
            // The join waits for this leave.
            if (joined is Match { IsSpectator: true }) _ = joined.LeaveAsync();
            else if (joined is Match known) return known.Opening ?? Task.FromResult(known);
            var match = new Match(this, id, new() { Metadata = options }) { Movable = true };
            return match.Opening = Open(match, cancel);
        }
    }
}
