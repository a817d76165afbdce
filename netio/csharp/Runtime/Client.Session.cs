#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;

namespace Throng
{
    // This part of Client holds its state on the server, restores it after a reconnect, and routes pushes.
    public sealed partial class Client
    {
        /// <summary>The longest time for which the game's requests wait for streams to be entered again.</summary>
        private const double HoldMax = 5000;

        internal readonly Connection Connection;
        internal readonly Loop Loop;
        internal readonly Operations Own; // sends the SDK's own requests
        internal readonly Dictionary<StreamId, JoinedStream> Streams = new();
        internal readonly Departures Departures;
        internal readonly Searches Searches;
        internal int Epoch; // counts the connections
        internal long SetBackAt; // the time of the server's last rollback, or 0

        private readonly Statuses _statuses;
        private readonly KeptEvent<Notification> _notified;
        private readonly TaskCompletionSource<ThrongException?> _opened =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
        private double _holdUntil;
        private bool _closing;

        private Client(Connection connection) : base(new Sender(connection.Requests, false))
        {
            (Connection, Loop, connection.Client) = (connection, connection.Loop, this);
            Own = new Operations(new Sender(connection.Requests, true));
            (Departures, Searches, _statuses, _notified, Purchases) =
                (new(this), new(this), new(this), new(Loop), new(connection.Credentials));
            connection.Requests.Held = () => Loop.Now < _holdUntil && Streams.Values.Any(stream => stream.Rejoining);
        }

        /// <summary>
        /// The connection's state has changed. The reason is null when connected, and if the game closed the client.
        /// </summary>
        public event Action<ConnectionState, ThrongException?>? StateChanged;
        /// <summary>
        /// The session could not be resumed, so a new one was opened. Rooms and matches are joined again; parties
        /// close.
        /// </summary>
        public event Action? SessionLost;
        /// <summary>The server was restored to an earlier state, and has lost later writes.</summary>
        public event Action? RolledBack;
        /// <summary>Match data or notifications may be lost. Notification.ListAsync returns stored ones.</summary>
        public event Action? Missed;
        public event Action<Notification>? Notified { add => _notified.Add(value); remove => _notified.Remove(value); }
        /// <summary>
        /// The matchmaker has found a match that no call is waiting for, as when the party's leader has searched.
        /// </summary>
        public event Action<MatchmakerMatched>? Matched
        {
            add => Searches.Unclaimed.Add(value);
            remove => Searches.Unclaimed.Remove(value);
        }
        /// <summary>A followed user's status has changed.</summary>
        public event Action<UserStatus>? StatusChanged;
        /// <summary>The HTTP API has issued new tokens.</summary>
        public event Action<Tokens>? TokensRenewed;
        /// <summary>
        /// Any push from the server, as it arrived. <see cref="PushKind"/> names the type of each body.
        /// </summary>
        public event Action<PushKind, object>? Pushed;
        /// <summary>Something failed that no task reports, such as sending match data.</summary>
        public event Action<ThrongException>? Error;

        internal void Connected(Welcome welcome)
        {
            var first = ++Epoch == 1;
            var rolledBack = !first && welcome.SetBackAt != 0 && welcome.SetBackAt != SetBackAt;
            var resumed = welcome.Resumed && !rolledBack;
            if (welcome.SetBackAt != 0) SetBackAt = welcome.SetBackAt;
            if (!first) _holdUntil = Loop.Now + HoldMax;
            foreach (var stream in Streams.Values.ToArray())
                stream.Reconnected(resumed && welcome.Streams.Contains(stream.Stream), resumed);
            foreach (var stream in welcome.Streams.Where(id => rolledBack && !Streams.ContainsKey(id)))
                _ = Background(Own.Presence.UntrackAsync(stream));
            _statuses.Reconnected();
            Departures.Connected(welcome, first);
            _refusal = null;
            Announce(notice: null);
            Changed(ConnectionState.Connected, null);
            if (rolledBack) Loop.Raise(RolledBack);
            if (!first && !welcome.Resumed) Loop.Raise(SessionLost);
            if (!first) Loop.Raise(Missed);
        }

        internal void Moved() => _statuses.Reconnected();

        internal void Changed(ConnectionState state, ThrongException? reason)
        {
            if (state == ConnectionState.Closed)
                foreach (var stream in Streams.Values.ToArray()) stream.End(reason!, _closing);
            Searches.Check();
            if (state != ConnectionState.Reconnecting) Store();
            if (_opened.TrySetResult(reason)) return; // ConnectAsync reports the first state
            Loop.Raise(() => StateChanged?.Invoke(state, _closing ? null : reason));
        }

        internal void Receive(int kind, Reader r)
        {
            var (body, stream, lost) = (default(object), default(StreamId?), kind == Frames.Missed);
            try { if (!TakeFrame((PushKind)kind, r)) (body, stream) = Pushes.Read((PushKind)kind, r); }
            catch (ThrongException e) { lost = ReportError(e); }
            if (lost)
            {
                foreach (var joined in Streams.Values.ToArray()) joined.Missed();
                _statuses.Reconnected();
                Loop.Raise(Missed);
            }
            if (body == null) return; // not a feature's push, or one from a newer server
            if (stream is { } id)
            {
                Streams.TryGetValue(id, out var target);
                if (body is MatchDataEvent data && id.Kind == StreamKind.Match && Connection.Stale)
                {
                    (target as Match)?.Calls.Take(data); // unlike other data, an old answer is still useful
                    return;
                }
                Departures.Receive(id, body);
                if (target is { Begun: true }) target.Receive((PushKind)kind, body);
            }
            if (body is PresenceChangedEvent changed) _statuses.Changed(changed);
            else if (body is MatchmakerMatched matched) Searches.Matched(matched);
            else if (body is NotificationNotified notified)
                foreach (var notification in notified.All) Notify(notification);
            if (Pushed is { } pushed) Loop.Raise(static e => e.pushed((PushKind)e.kind, e.body), (pushed, kind, body));
        }

        private bool TakeFrame(PushKind kind, Reader r)
        {
            if (kind != PushKind.MatchData) return false;
            var start = r.At;
            r.Array(6);
            var taken = Streams.TryGetValue(r.Stream(), out var s) && s is Match match && match.TakeFrame(r);
            r.At = start;
            return taken;
        }

        internal void Renewed(Tokens tokens) => Loop.Raise(TokensRenewed, tokens);
        internal void Announce(UserStatus status) => Loop.Raise(StatusChanged, status);

        /// <summary>Raises the Error event, and returns false if the client is closing.</summary>
        internal bool ReportError(ThrongException error)
        {
            if (_closing || State == ConnectionState.Closed) return false;
            if (Error == null) System.Diagnostics.Trace.TraceWarning(error.ToString());
            Loop.Raise(Error, error);
            return true;
        }

        /// <summary>Waits for a task that has no caller. Its error is reported, unless it is expected.</summary>
        internal async Task Background(Task task, bool mayFail = false)
        {
            try { await task; }
            catch (Exception e) { if (!mayFail) ReportError(ThrongException.Of(e)); }
        }
    }
}
