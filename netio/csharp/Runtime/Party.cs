#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>A group of players who stay together between matches. It closes if the session is lost.</summary>
    public sealed class Party : DataStream
    {
        private readonly Func<Guid, CancellationToken, Task> _ask; // creates or joins the party
        private readonly KeptEvent<PartyMember> _requested;
        private (bool Open, bool Hidden, long Size, string Label) _wanted; // the settings of the last update
        private int _updates; // counts the unanswered ones
        private List<ulong> _unpushed = new(); // the requests that a read has found before their pushes arrived
        private bool _asked;
        private int _version; // counts the pushes that make a running read out of date

        internal Party(Client client, Guid id, Func<Guid, CancellationToken, Task> ask)
            : base(client, StreamId.Party(id), null) =>
            (_ask, _requested) = (ask, new(Loop));

        /// <summary>The member with this session has become the leader.</summary>
        public event Action<ulong>? LeaderChanged;
        /// <summary>
        /// A player asks to join. Only the leader gets this event, and answers with AcceptAsync or RemoveAsync.
        /// </summary>
        public event Action<PartyMember>? Requested
        {
            add => _requested.Add(value);
            remove => _requested.Remove(value);
        }
        public event Action? SettingsChanged;
        /// <summary>
        /// The leader has added this ticket to the matchmaker. The result is the client's Matched event.
        /// </summary>
        public event Action<Guid>? Queued;
        /// <summary>
        /// A member has called PlayAsync, so all members have seats for 15 seconds. Pass the event's Module and Code to
        /// the client's PlayAsync.
        /// </summary>
        public event Action<AuthoritativeSeatedEvent>? Seated;

        /// <summary>The leader's session.</summary>
        public ulong Leader { get; private set; }
        /// <summary>True if this player leads the party.</summary>
        public bool Leading => Leader == Client.SessionId;
        public (bool Open, bool Hidden, long Size, string Label) Settings { get; private set; }
        /// <summary>The players who wait for the leader's answer. Only the leader sees them.</summary>
        public IReadOnlyList<PartyMember> Requests { get; private set; } = Array.Empty<PartyMember>();

        /// <summary>Gets seats for all members in one match, and joins it as the client's PlayAsync does.</summary>
        public Task<Match> PlayAsync(string name, string? code = null,
            IReadOnlyDictionary<string, string>? options = null, CancellationToken cancel = default) =>
            Client.Play(name, code, Client.Creation.IfNeeded, options, Id, cancel);

        /// <summary>Like PlayAsync, but fails with Reasons.MatchUnknownCode unless a match has the code.</summary>
        public Task<Match> PlayExistingAsync(string name, string code,
            IReadOnlyDictionary<string, string>? options = null, CancellationToken cancel = default) =>
            Client.Play(name, code, Client.Creation.Never, options, Id, cancel);

        /// <summary>Like PlayAsync, but creates a match with an unused code, which its Code then has.</summary>
        public Task<Match> PlayNewCodeAsync(string name, IReadOnlyDictionary<string, string>? options = null,
            CancellationToken cancel = default) =>
            Client.Play(name, null, Client.Creation.NewCode, options, Id, cancel);

        /// <summary>Accepts a join request. Only the leader may call this method and the following ones.</summary>
        public Task AcceptAsync(ulong session, CancellationToken cancel = default) =>
            Answer(session, Client.Party.AcceptAsync(Id, session, cancel));

        /// <summary>Removes a member, or declines a join request.</summary>
        public Task RemoveAsync(ulong session, CancellationToken cancel = default) =>
            Answer(session, Client.Party.RemoveAsync(Id, session, cancel));

        /// <summary>Makes another member the leader.</summary>
        public Task PromoteAsync(ulong session, CancellationToken cancel = default) =>
            Client.Party.PromoteAsync(Id, session, cancel);

        /// <summary>Changes some of the settings.</summary>
        public Task UpdateAsync(bool? open = null, bool? hidden = null, string? label = null,
            CancellationToken cancel = default) =>
            Loop.Run(async () =>
        {
            var old = _updates++ > 0 ? _wanted : Settings;
            var wanted = _wanted = (open ?? old.Open, hidden ?? old.Hidden, old.Size, label ?? old.Label);
            try { await Client.Party.UpdateAsync(Id, wanted.Open, wanted.Hidden, wanted.Size, wanted.Label, cancel); }
            finally { _updates--; }
            SetSettings(wanted);
        });

        /// <summary>Ends the party for all members.</summary>
        public Task DisbandAsync(CancellationToken cancel = default) => Client.Party.CloseAsync(Id, cancel);

        /// <summary>Finds a match for the whole party. The other members get the client's Matched event.</summary>
        public Task<MatchmakerMatched> MatchmakeAsync(Ticket? ticket = null, CancellationToken cancel = default) =>
            Client.Searches.Find(ticket, Id, cancel);

        private Task Answer(ulong session, Task request) => Loop.Run(async () =>
        {
            await request;
            _unpushed.Remove(session);
            (Requests, _version) = (Requests.Where(player => player.Session != session).ToArray(), _version + 1);
        });

        private protected override async Task Enter()
        {
            var polls = _asked;
            try
            {
                await (polls ? Client.Own.Party.GetAsync(Id, Stop) : _ask(Id, Stop));
                // Only a member can read the party. One who joins again after a restart gets no push.
                if (polls || Restored) Entered();
            }
            // Both errors mean that the leader has yet to answer.
            catch (ThrongException e)
                when (e.Code == (polls ? ErrorCode.PermissionDenied : ErrorCode.AlreadyExists))
            { }
            _asked |= !polls;
        }

        private protected override async Task<long> ReadMembers(Dictionary<ulong, PresenceMember> members)
        {
            var (version, state) = (_version, await Client.Own.Party.GetAsync(Id, Stop));
            if (version != _version) Outdate();
            if (version == _version || !Opened)
            {
                SetSettings((state.Open, state.Hidden, state.Size, state.Label));
                SetLeader(state.Leader);
                var added = state.Requests.Where(a => Requests.All(b => a.Session != b.Session)).ToList();
                (Requests, _unpushed) = (state.Requests, added.ConvertAll(player => player.Session));
                added.ForEach(_requested.Raise);
                RefreshSooner = Requests.Count > 0 ? 3000 : null; // the server does not report a withdrawn request
            }
            foreach (var m in state.Members) members[m.Session] = Member(m.Session, m.User, m.Username, m.DisplayName);
            foreach (var m in members.Values) m.Away = state.Away.Contains(m.Session);
            return members.Count;
        }

        private void SetSettings((bool, bool, long, string) settings)
        {
            if (settings == Settings) return;
            Settings = settings;
            Loop.Raise(SettingsChanged);
        }

        private void SetLeader(ulong session)
        {
            if (session != Leader) Loop.Raise(LeaderChanged, Leader = session);
        }

        private void AddRequest(PartyMember player)
        {
            if (_unpushed.Remove(player.Session)) return;
            Requests = Requests.Where(other => other.Session != player.Session).Append(player).ToArray();
            _requested.Raise(player);
        }

        internal override void Receive(PushKind kind, object body)
        {
            if (body is PresenceEnteredEvent) return; // it may concern a cancelled join
            if (body is PartyState) Entered();
            else if (body is PartyEndedEvent { Why: PartyEnding.Ended })
                End(new(ErrorCode.NotFound, "the party has ended") { Reason = Reasons.PartyEnded });
            else if (body is PartyEndedEvent { Why: PartyEnding.Declined })
                End(new(ErrorCode.PermissionDenied, "the party's leader has declined the request")
                { Reason = Reasons.PartyDeclined });
            else if (body is PartyEndedEvent)
                End(new(ErrorCode.PermissionDenied, "the party's leader has removed this player")
                { Reason = Reasons.PartyRemoved });
            else if (body is MatchmakerQueued queued) Loop.Raise(Queued, queued.Ticket);
            else if (body is AuthoritativeSeatedEvent seated)
            {
                Client.SeatedInPublic = seated.Code == "" ? seated.Module : null;
                Loop.Raise(Seated, seated);
            }
            else if (body is PartyUpdatedEvent e) SetSettings((e.Open, e.Hidden, e.Size, e.Label));
            else if (body is PartyMemberEvent led && kind == PushKind.PartyLed) SetLeader(led.Member.Session);
            else if (body is PartyMemberEvent asked) AddRequest(asked.Member);
            else base.Receive(kind, body);
            if (body is not (PartyUpdatedEvent or PartyMemberEvent)) return;
            _version++;
            Outdate(); // pushes may be reordered, and a new leader needs the join requests
        }

        internal override void Missed()
        {
            // A declined request looks like a pending one, so it is repeated if its answer may be lost.
            _asked &= Present;
            base.Missed();
        }

        internal override void Reconnected(bool present, bool resumed)
        {
            if (resumed) Missed();
            else if (_asked || Present)
                CheckEnding(new(ErrorCode.Aborted, "the session was lost, which took this player out of the party")
                { Reason = Reasons.SessionExpired });
        }
    }
}
