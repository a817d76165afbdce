#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>Options for joining a room, match or other stream.</summary>
    public sealed class JoinOptions
    {
        /// <summary>Game-defined text that the other members see.</summary>
        public string Status { get; set; } = "";
        /// <summary>Receive events without appearing as a member.</summary>
        public bool Hidden { get; set; }
        /// <summary>
        /// In a room, start with up to this many earlier messages. By default, only new ones are delivered.
        /// </summary>
        public int History { get; set; }
        /// <summary>In a room, start after this position, from an earlier <see cref="Room.Position"/>.</summary>
        public (long Seq, long Time)? After { get; set; }
        /// <summary>Passed to the handler of an authoritative match.</summary>
        public IReadOnlyDictionary<string, string>? Metadata { get; set; }
    }

    /// <summary>
    /// A set of sessions that this player has joined. It stays joined across reconnects, and keeps its member list.
    /// </summary>
    public class JoinedStream
    {
        /// <summary>
        /// Above this size, listing the members would cost the server too much, because every member does it.
        /// </summary>
        private const int MembersMax = 1000;
        /// <summary>
        /// The server does not report lost presence changes, so the list is also read at this interval for each of its
        /// pages.
        /// </summary>
        private const double RefreshEvery = 120_000;
        private const double RetryEvery = 1000;

        private protected readonly Client Client;
        private protected readonly Loop Loop;
        private protected readonly JoinOptions Options;
        private protected bool Present;
        private protected double? RefreshSooner;
        internal bool Opened;

        private readonly Alarm _alarm = new();
        private readonly CancellationTokenSource _stop = new();
        private readonly TaskCompletionSource<ThrongException?> _opened =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly KeptEvent<ThrongException?> _closed;
        private Dictionary<ulong, PresenceMember> _list = new();
        private Dictionary<ulong, PresenceMember?>? _changes; // the changes that arrived while the list was being read
        private ThrongException? _reason;
        private CancellationToken _joining;
        private ulong? _joinedIn; // the session that entered last
        private bool _doubt; // that session may have been removed; see CheckEnding
        private ThrongException? _otherwise;
        private string _status;
        private bool _stale = true;
        private double _readAt; // the earliest time for the next read of the list

        internal JoinedStream(Client client, StreamId stream, JoinOptions? options) =>
            (Client, Loop, Stream, Options, _status, _closed) =
                (client, client.Loop, stream, options ?? new(), options?.Status ?? "", new(client.Loop));

        public event Action<PresenceMember>? Joined;
        public event Action<PresenceMember>? Left;
        /// <summary>A member's status or name has changed.</summary>
        public event Action<PresenceMember>? Updated;
        /// <summary>Another member of a match or party has lost its connection. Back or Left follows.</summary>
        public event Action<PresenceMember>? Away;
        public event Action<PresenceMember>? Back;
        /// <summary>
        /// This player is no longer a member. The exception's Reason says why, such as Reasons.MatchFinished. There is
        /// no exception if the game left or closed the client.
        /// </summary>
        public event Action<ThrongException?>? Closed { add => _closed.Add(value); remove => _closed.Remove(value); }

        public StreamId Stream { get; }
        /// <summary>The number of members.</summary>
        public long Count { get; private set; }
        /// <summary>
        /// A copy of the member list, including this player. It is empty while there are more than 1,000 members.
        /// </summary>
        public IReadOnlyList<PresenceMember> Members => Loop.Run(() => _list.Values.ToArray());
        /// <summary>True once this player has left or was removed.</summary>
        public bool IsClosed => _reason != null;

        private long Pages => 1 + Math.Min(Count, MembersMax) / 100;
        /// <summary>True once the join is being sent. Earlier pushes concern an earlier join.</summary>
        internal bool Begun { get; private set; }
        /// <summary>True if the session is on the stream from before a restart.</summary>
        private protected bool Restored => Client.Departures.Unclaimed.TryGetValue(Stream, out var s) && s.Present;
        private bool HasSeats => Stream.Kind is StreamKind.Match or StreamKind.Party;
        internal bool Rejoining => Opened && !Present;
        /// <summary>Cancels the stream's own requests when it ends.</summary>
        private protected CancellationToken Stop => _stop.Token;

        /// <summary>Changes the status that the other members see.</summary>
        public Task SetStatusAsync(string status, CancellationToken cancel = default) => Loop.Run(async () =>
        {
            CheckOpen();
            CheckPlayer("set a status");
            await Client.Presence.EnterAsync(Stream, status, Options.Hidden, cancel);
            _status = status;
        });

        /// <summary>Throws if this session only watches a match.</summary>
        private protected virtual void CheckPlayer(string action) { }

        /// <summary>Leaves the stream, after the messages that are still being sent.</summary>
        public Task LeaveAsync() => Loop.Run(() =>
        {
            if (IsClosed) return Task.CompletedTask;
            var sent = Client.Departures.Leave(Stream);
            End(new ThrongException(ErrorCode.Cancelled, $"the player has left {Stream}"), true);
            return sent;
        });

        private protected void CheckOpen()
        {
            if (_reason != null) throw new ThrongException(ErrorCode.FailedPrecondition, _reason.Message);
        }

        /// <summary>Joins the stream, and returns when the member list is complete.</summary>
        internal async Task<JoinedStream> Open(CancellationToken cancel)
        {
            cancel.ThrowIfCancellationRequested();
            // A join that was just cancelled has yet to notice.
            if (Client.Streams.TryGetValue(Stream, out var old) && old._joining.IsCancellationRequested) old.Cancel();
            if (!Client.Streams.TryAdd(Stream, this))
                throw new ThrongException(ErrorCode.AlreadyExists, $"this client has already joined {Stream}");
            using var registration = Loop.OnCancel(Cancel, _joining = cancel);
            Client.Store();
            _ = Maintain();
            if (await _opened.Task is not { } error) return this;
            cancel.ThrowIfCancellationRequested();
            throw error;
        }

        private void Cancel()
        {
            if (Opened) return;
            var error = new ThrongException(ErrorCode.Cancelled, "joining was cancelled");
            // Cancelling must not give up the place that the session had before a restart.
            if (!Begun || Restored) End(error);
            else Abandon(error);
        }

        /// <summary>
        /// Enters the stream whenever the session is not on it, and reads its state whenever that may be out of date.
        /// </summary>
        private async Task Maintain()
        {
            var departures = Client.Departures;
            if (departures.Pending.TryGetValue(Stream, out var leave)) await leave; // or it could overtake this join
            Begun = true;
            // The confirmation of a cancelled join can arrive late, so the list must confirm this one.
            var checks = departures.Recent.ContainsKey(Stream) && !Options.Hidden ? 10 : 0;
            if (departures.Unclaimed.TryGetValue(Stream, out var earlier))
            {
                _joinedIn = Client.Connection.Saved!.Session;
                CheckEnding();
                foreach (var data in earlier.Data) Receive(PushKind.MatchData, data);
            }
            while (!IsClosed)
            {
                var epoch = Client.Epoch;
                try
                {
                    if (_doubt)
                    {
                        if ((await ReadEnding() ?? _otherwise) is { } ending) Abandon(ending);
                        _doubt = false;
                    }
                    else if (!Present)
                    {
                        await Enter();
                        if (!Present) await _alarm.Wait(RetryEvery); // the confirming push may be lost
                    }
                    else if (!_stale)
                        _stale = !await _alarm.Wait(Loop.Jitter(RefreshSooner ?? RefreshEvery * Pages)) || _stale;
                    else if (Loop.Now < _readAt) await _alarm.Wait(_readAt - Loop.Now);
                    else
                    {
                        _stale = false;
                        await Refresh();
                        _readAt = Loop.Now + Loop.Jitter(500 * Pages - 400);
                        if (_list.ContainsKey(Client.SessionId) || Count > MembersMax) checks = 0;
                        if (_joining.IsCancellationRequested) Cancel();
                        if (checks-- > 0 || IsClosed)
                        {
                            _stale = true;
                            continue;
                        }
                        if (!Opened) Client.Store();
                        Opened = true;
                        departures.Unclaimed.Remove(Stream);
                        _opened.TrySetResult(null);
                    }
                }
                catch (Exception e)
                {
                    _stale = true;
                    if (epoch != Client.Epoch) continue; // the session may have changed under the request
                    if (Opened && ThrongException.Of(e).Transient) await _alarm.Wait(RetryEvery);
                    else Abandon(await Explain(ThrongException.Of(e)));
                }
            }
        }

        /// <summary>
        /// Ends the stream with the server's reason if the session was removed. If it was not, the stream ends with the
        /// given error, or else is entered again.
        /// </summary>
        private protected void CheckEnding(ThrongException? otherwise = null)
        {
            if (HasSeats && _joinedIn != null) (_doubt, _otherwise, Present) = (true, _otherwise ?? otherwise, false);
            else if (otherwise != null) End(otherwise);
            if (Opened) _alarm.Ring();
        }

        private static ThrongException Refusal(SessionRefused r) => new((ErrorCode)r.Code, r.Message)
        { Reason = r.Reason == "" ? null : r.Reason, Result = r.Result == "" ? null : r.Result };

        /// <summary>Returns null if the session was not removed.</summary>
        private async Task<ThrongException?> ReadEnding()
        {
            try { return Refusal(await Client.Own.Presence.EndingAsync(Stream, _joinedIn, Stop)); }
            catch (ThrongException e) when (!e.Transient) { return null; }
        }

        /// <summary>Adds the cause to the error of a join or a read.</summary>
        private async Task<ThrongException> Explain(ThrongException error)
        {
            var gone = error.Code == ErrorCode.NotFound && Stream.Kind == StreamKind.Match;
            if (IsClosed || !HasSeats || !(Opened || gone)) return error;
            var read = ReadEnding();
            await Client.Background(read, mayFail: true);
            if (read.IsCompletedSuccessfully && await read is { } e)
                return Opened ? e : new(error.Code, e.Message) { Reason = e.Reason, Result = e.Result };
            if (Opened && _joinedIn != Client.SessionId) error.Reason ??= Reasons.SessionExpired;
            return error;
        }

        private protected virtual Task Enter() =>
            Stream.Kind is StreamKind.Room or StreamKind.Custom or StreamKind.Status
            ? Client.Own.Presence.TrackAsync(Stream, _status, Options.Hidden, Stop)
            : Client.Own.Presence.EnterAsync(Stream, _status, Options.Hidden, Stop);

        private protected virtual async Task Refresh()
        {
            var changes = _changes = new();
            var members = new Dictionary<ulong, PresenceMember>();
            long count;
            try { count = await ReadMembers(members); }
            finally { _changes = null; }
            var before = _list;
            if (count > MembersMax)
            {
                (_list, Count) = (new(), count);
                return;
            }
            foreach (var (session, member) in changes)
            {
                if (member != null) members[session] = member;
                else members.Remove(session);
            }
            // A large stream's pushes name only some of its changes.
            _stale |= changes.Count > 0 && Count != members.Count;
            (_list, Count) = (members, members.Count);
            foreach (var member in before.Values.Where(member => !members.ContainsKey(member.Session)))
                Loop.Raise(Left, member);
            foreach (var member in members.Values) Announce(member, before.GetValueOrDefault(member.Session));
        }

        /// <summary>
        /// Adds the members to the dictionary, and returns their number. It may stop early if there are too many.
        /// </summary>
        private protected virtual async Task<long> ReadMembers(Dictionary<ulong, PresenceMember> members)
        {
            for (ulong? after = null; ;)
            {
                var page = await Client.Own.Presence.ListAsync(Stream, after, cancel: Stop);
                foreach (var member in page.Members) members[member.Session] = member;
                var count = Math.Max(page.Count, members.Count);
                if (count > MembersMax || (after = page.Next) == null || page.Members.Count == 0) return count;
            }
        }

        private void Announce(PresenceMember member, PresenceMember? before)
        {
            if (before == null) Loop.Raise(Joined, member);
            else if (Shown(before) != Shown(member)) Loop.Raise(Updated, member);
            if (member.Session == Client.SessionId) member.Away = false;
            else if (member.Away != (before?.Away ?? false)) Loop.Raise(member.Away ? Away : Back, member);
        }

        private static (string, string, string) Shown(PresenceMember m) => (m.Status, m.Username, m.DisplayName);

        private protected static PresenceMember Member(ulong session, Guid user, string username, string displayName) =>
            new() { Session = session, User = user, Username = username, DisplayName = displayName };

        private void Change(PresenceChangedEvent e)
        {
            var large = (Count = e.Count) > MembersMax;
            if (large) _list.Clear();
            foreach (var left in e.Left)
            {
                if (_changes != null) _changes[left.Session] = null;
                if (_list.Remove(left.Session, out var member) || large)
                    Loop.Raise(Left, member ?? Member(left.Session, left.User, left.Username, left.DisplayName));
            }
            foreach (var member in large ? e.Joined : e.Joined.Concat(e.Updated))
            {
                var before = _list.GetValueOrDefault(member.Session);
                if (!large) _list[member.Session] = member;
                if (_changes != null) _changes[member.Session] = member;
                Announce(member, before);
            }
            var partial = e.Joins > e.Joined.Count || e.Leaves > e.Left.Count || e.Updates > e.Updated.Count;
            if (!large && (partial || e.Count != _list.Count)) Outdate();
        }

        private protected void Outdate()
        {
            _stale = true;
            _alarm.Ring();
        }

        private protected void Entered()
        {
            if (_doubt) return;
            (Present, _joinedIn) = (true, Client.SessionId);
            Outdate();
            Client.Connection.Requests.Flush();
        }

        internal virtual void Receive(PushKind kind, object body)
        {
            if (body is PresenceEnteredEvent) Entered();
            else if (body is PresenceChangedEvent changed) Change(changed);
            // The gateway may have missed the push that had the reason.
            else if (body is SessionRefused { Reason: "" } vague && Opened) CheckEnding(Refusal(vague));
            else if (body is SessionRefused refused) End(Refusal(refused));
        }

        internal virtual void Reconnected(bool present, bool resumed)
        {
            if (resumed && Opened && Present && !present)
                CheckEnding(new(ErrorCode.PermissionDenied, $"the player was removed from {Stream} while offline"));
            else if (!resumed) CheckEnding();
            Present &= present;
            _readAt = Loop.Now + Loop.Jitter(500 * (Pages - 1)); // a failed node's players all return at once
            Missed();
        }

        internal virtual void Tick() { }

        internal virtual void Missed() => Outdate();

        internal virtual void End(ThrongException reason, bool requested = false)
        {
            if (IsClosed) return;
            (_reason, Present) = (reason, false);
            Client.Streams.Remove(Stream);
            Client.Store();
            _stop.Cancel();
            _alarm.Ring();
            _opened.TrySetResult(reason);
            if (Opened) _closed.Raise(requested ? null : reason);
        }

        /// <summary>Ends the stream, and leaves it in case the server has the session on it.</summary>
        private void Abandon(ThrongException reason)
        {
            if (IsClosed) return;
            _ = Client.Departures.Leave(Stream); // if this fails too, the caller needs only the first error
            End(reason);
        }
    }
}
