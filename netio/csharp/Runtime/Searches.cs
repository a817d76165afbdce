#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>Describes the match that a player wants. By default, it is a match with any one other player.</summary>
    public sealed class Ticket
    {
        /// <summary>Must match every other ticket, whose properties it refers to as "properties.NAME".</summary>
        public string? Query { get; set; }
        /// <summary>A JSON object of strings and numbers.</summary>
        public string? Properties { get; set; }
        public int Min { get; set; } = 2;
        /// <summary>The most players in the match. The default is Min.</summary>
        public int? Max { get; set; }
        /// <summary>If set, the number of players must be a multiple of it.</summary>
        public int? Multiple { get; set; }
        /// <summary>How long to wait for Max players before accepting fewer. The default is 15 seconds.</summary>
        public TimeSpan Patience { get; set; }
        /// <summary>Queries that replace Query over time.</summary>
        public IReadOnlyList<MatchmakerStage>? Wider { get; set; }
    }

    /// <summary>Waits for the matchmaker's results, and delivers each of them once.</summary>
    internal sealed class Searches
    {
        /// <summary>The server does not report a lost ticket, so its tickets are read at this interval.</summary>
        private const double CheckEvery = 5000;
        // A ticket that has returned to the pool rests for at least half a second, and is removed within that time.
        private const double FollowEvery = 250;

        private readonly Client _client;
        private readonly Dictionary<Guid, (Alarm Alarm, CancellationToken Cancel)> _waiting = new();
        private MatchmakerMatched? _last;
        private Task _confirmed = Task.CompletedTask;

        public Searches(Client client) => (_client, Unclaimed) = (client, new(client.Loop));

        /// <summary>The matches that no search was waiting for.</summary>
        public KeptEvent<MatchmakerMatched> Unclaimed { get; }

        /// <summary>Adds a ticket, and waits until any ticket of this player is matched.</summary>
        public Task<MatchmakerMatched> Find(Ticket? ticket, Guid? party, CancellationToken cancel) =>
            _client.Loop.Run(async () =>
        {
            var (alarm, id, before) = (new Alarm(), Guid.NewGuid(), _last);
            using var registration = _client.Loop.OnCancel(alarm.Ring, cancel);
            // A search that was just cancelled has yet to notice, and its ticket must go first.
            foreach (var old in Tickets.Where(t => _waiting[t].Cancel.IsCancellationRequested)) Remove(old);
            _waiting[id] = (alarm, cancel);
            _client.Store();
            try
            {
                for (ulong? addedIn = null; _last == before;)
                {
                    cancel.ThrowIfCancellationRequested();
                    if (addedIn == null || await Lost(id, cancel) && _last == before)
                    {
                        if (addedIn != null && (party != null || addedIn == _client.SessionId))
                            throw new ThrongException(ErrorCode.Aborted,
                                "the ticket was removed, or its party's members changed");
                        await _confirmed; // until then, the server rejects new tickets
                        await Add(id, ticket ?? new Ticket(), party, cancel);
                        addedIn = _client.SessionId;
                    }
                    if (_last == before) await alarm.Wait(_client.Loop.Jitter(CheckEvery));
                }
                return _last!;
            }
            catch (Exception e)
            {
                Remove(id);
                // A cancelled search was matched just before its ticket was removed.
                if (e is ThrongException { Reason: Reasons.MatchmakerUnconfirmed }) await Lost(id, cancel);
                if (_last != before) return _last!;
                throw;
            }
            finally { _waiting.Remove(id); }
        });

        public Guid[] Tickets => _waiting.Keys.ToArray();

        /// <summary>The request fails if the ticket was never added, or was matched, which raises an event.</summary>
        public void Remove(Guid ticket) => _ = _client.Background(RemoveOrFollow(ticket), mayFail: true);

        // A matched ticket returns to the pool if the game's callback fails, and must then be removed again.
        private Task<bool> RemoveOrFollow(Guid ticket) => _client.Loop.Run(async () =>
        {
            while (true)
            {
                try
                {
                    await _client.Matchmaker.RemoveAsync(ticket);
                    return true;
                }
                catch (ThrongException e) when (e.Reason == Reasons.MatchmakerNoTicket) { }
                var status = await _client.Own.Matchmaker.GetAsync();
                while (status.Deciding)
                {
                    await new Alarm().Wait(FollowEvery);
                    status = await _client.Own.Matchmaker.GetAsync();
                }
                if (!status.Tickets.Contains(ticket)) return false;
            }
        });

        private Task Add(Guid id, Ticket t, Guid? party, CancellationToken cancel) => party is { } of
            ? _client.Matchmaker.AddPartyAsync(id, of, t.Query, t.Properties, t.Min, t.Max ?? t.Min, t.Multiple,
                (long)t.Patience.TotalMilliseconds, t.Wider, null, cancel)
            : _client.Matchmaker.AddAsync(id, t.Query, t.Properties, t.Min, t.Max ?? t.Min, t.Multiple,
                (long)t.Patience.TotalMilliseconds, t.Wider, cancel);

        private async Task<bool> Lost(Guid ticket, CancellationToken cancel)
        {
            try
            {
                var status = await _client.Own.Matchmaker.GetAsync(cancel);
                if (status.Matched != null) Matched(status.Matched);
                return !status.Tickets.Contains(ticket) && !status.Deciding && status.Matched == null;
            }
            catch (ThrongException e) when (e.Transient && _client.State != ConnectionState.Closed) { return false; }
        }

        /// <summary>Makes the searches check their tickets now.</summary>
        public void Check()
        {
            foreach (var search in _waiting.Values) search.Alarm.Ring();
        }

        public void Matched(MatchmakerMatched matched)
        {
            // If this fails, the server pushes the match again.
            _confirmed = _client.Background(_client.Own.Matchmaker.ConfirmAsync(matched.Ticket), mayFail: true);
            if (matched.Time <= _last?.Time) return;
            _last = matched;
            if (_waiting.Count == 0) Unclaimed.Raise(matched);
            Check();
        }
    }
}
