#nullable enable
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>Takes the session off the streams for which the game has no object.</summary>
    internal sealed class Departures
    {
        /// <summary>How long the streams of an earlier run wait for the game to join them again.</summary>
        private const double ClaimWithin = 15_000;
        /// <summary>Leaving an authoritative match can forfeit a game, so it waits longer.</summary>
        private const double ClaimSeatWithin = 70_000;
        /// <summary>How long a server may still work on a join from a connection that was lost.</summary>
        private const double LateJoinMax = 30_000;

        /// <summary>The leaves that are still unanswered.</summary>
        public readonly Dictionary<StreamId, Task> Pending = new();
        /// <summary>The streams of the earlier run, and whether the resumed session is still on them.</summary>
        public readonly Dictionary<StreamId, (bool Present, Queue<MatchDataEvent> Data)> Unclaimed = new();
        /// <summary>The streams that were left recently, and when to forget them.</summary>
        public readonly Dictionary<StreamId, double> Recent = new();

        private readonly Client _client;
        private double _reconnectedAt = double.MinValue, _restoredAt;

        public Departures(Client client) => _client = client;

        private double Now => _client.Loop.Now;

        /// <summary>The earlier run was in an authoritative match, and the game has not begun to join one.</summary>
        public bool Rejoins
        {
            get
            {
                var connection = _client.Connection;
                var hadSeat = connection.Welcome == null ? connection.Saved?.Streams.Any(IsSeat) == true
                    : Unclaimed.Keys.Any(IsSeat);
                return hadSeat && !_client.Streams.Keys.Any(IsSeat);
            }
        }

        private static bool IsSeat(StreamId s) => s.Kind == StreamKind.Match && Match.IsAuthoritative(s.Id);

        public Task Leave(StreamId stream)
        {
            var sent = stream.Kind == StreamKind.Party ? _client.Party.LeaveAsync(stream.Id)
                : _client.Presence.UntrackAsync(stream);
            Recent[stream] = double.MaxValue;
            Unclaimed.Remove(stream);
            _ = Track(stream, sent);
            return sent;
        }

        private async Task Track(StreamId stream, Task sent)
        {
            var done = _client.Background(Task.WhenAll(Pending.GetValueOrDefault(stream) ?? sent, sent), mayFail: true);
            await (Pending[stream] = done);
            if (Pending.GetValueOrDefault(stream) != done) return;
            Pending.Remove(stream);
            // A leave that has timed out is repeated after the next reconnect.
            if (sent.Exception?.InnerException is not ThrongException { Transient: true })
                Recent[stream] = Now + LateJoinMax;
            _client.Store();
        }

        public void Connected(Welcome welcome, bool first)
        {
            if (!first)
            {
                _reconnectedAt = Now;
                foreach (var stream in welcome.Streams.Where(s => !Pending.ContainsKey(s))) LeaveIfStray(stream);
            }
            else if (_client.Connection.Saved is { } saved && saved.User == welcome.User)
            {
                _restoredAt = Now;
                foreach (var stream in saved.Streams.Where(s => welcome.Resumed || s.Kind != StreamKind.Party))
                    Unclaimed[stream] = (welcome.Streams.Contains(stream), new());
                foreach (var stream in saved.Leaving) _ = Leave(stream);
                foreach (var ticket in saved.Tickets) _client.Searches.Remove(ticket);
            }
        }

        /// <summary>Handles a push for any stream.</summary>
        public void Receive(StreamId stream, object body)
        {
            if (body is PresenceEnteredEvent) LeaveIfStray(stream);
            if (body is not MatchDataEvent data || !Unclaimed.TryGetValue(stream, out var kept)) return;
            if (kept.Data.Count == KeptEvent<MatchDataEvent>.WaitingMax) kept.Data.Dequeue();
            kept.Data.Enqueue(data);
        }

        public void Tick()
        {
            if (Recent.Count + Unclaimed.Count == 0) return;
            foreach (var stream in Recent.Keys.Where(s => Now > Recent[s]).ToArray()) Recent.Remove(stream);
            if (Now < _restoredAt + ClaimWithin) return;
            foreach (var stream in Unclaimed.Keys.Except(_client.Streams.Keys).ToArray())
                if (!IsSeat(stream) || Now >= _restoredAt + ClaimSeatWithin) _ = Leave(stream);
        }

        private void LeaveIfStray(StreamId stream)
        {
            var late = Now < _reconnectedAt + LateJoinMax;
            if (late && Recent.ContainsKey(stream) && !_client.Streams.ContainsKey(stream)) _ = Leave(stream);
        }
    }
}
