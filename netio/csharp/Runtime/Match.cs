#nullable enable
using System;
using System.Collections.Generic;
using System.Text;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    public sealed partial class MatchDataEvent
    {
        /// <summary>The data as UTF-8 text.</summary>
        public string Text => Encoding.UTF8.GetString(Data);
    }

    /// <summary>A stream whose members exchange game data.</summary>
    public abstract class DataStream : JoinedStream
    {
        private readonly KeptEvent<MatchDataEvent> _received;

        private protected DataStream(Client client, StreamId stream, JoinOptions? options)
            : base(client, stream, options) => _received = new(Loop);

        /// <summary>
        /// Data arrives at most once, in order for each sender. Up to 1,024 messages wait for the first handler.
        /// </summary>
        public event Action<MatchDataEvent>? Received
        {
            add => _received.Add(value);
            remove => _received.Remove(value);
        }

        /// <summary>The id by which others join.</summary>
        public Guid Id => Stream.Id;

        /// <summary>
        /// Sends data to the other members, or to the listed sessions. An empty list reaches nobody. In an
        /// authoritative match, it goes to the handler. Old game data is useless, so none is queued or resent: the
        /// result is false if the data was dropped because the client is offline, the connection is congested or the
        /// server has throttled it.
        /// </summary>
        public bool Send(long opCode, ReadOnlySpan<byte> data = default, IReadOnlyList<ulong>? to = null)
        {
            CheckPlayer("send");
            return Post(opCode, data, to);
        }

        /// <summary>Like Send, for the SDK's own data, which a spectator sends too.</summary>
        private protected bool Post(long opCode, ReadOnlySpan<byte> data, IReadOnlyList<ulong>? to = null)
        {
            using var scope = Loop.Enter();
            // In the protocol, an empty list means everyone.
            if (to is { Count: 0 } && !Match.IsAuthoritative(Id)) return Present;
            return Present && Client.Connection.Requests.Post(Stream, opCode, data, to ?? Array.Empty<ulong>());
        }

        /// <summary>Sends text as UTF-8.</summary>
        public bool Send(long opCode, string text, IReadOnlyList<ulong>? to = null) =>
            Send(opCode, Encoding.UTF8.GetBytes(text), to);

        private protected void DropEarly(Func<MatchDataEvent, bool> unwanted) => _received.Drop(unwanted);

        internal override void Receive(PushKind kind, object body)
        {
            if (body is MatchDataEvent data) _received.Raise(data);
            else base.Receive(kind, body);
        }
    }

    /// <summary>A relayed or authoritative match.</summary>
    public sealed partial class Match : DataStream
    {
        internal Match(Client client, Guid id, JoinOptions? options) : base(client, StreamId.Match(id), options)
        {
            _messages = new(Loop);
            Calls = new(this, client);
        }

        /// <summary>True if PlayAsync joins the match, so that the server may move a player who waits alone.</summary>
        internal bool? Movable { get; set; }

        /// <summary>The join that PlayAsync has started, for a second call that gets the same match.</summary>
        internal Task<Match>? Opening { get; set; }

        /// <summary>The code that a spectator needs again whenever its session has to enter the match.</summary>
        internal string? WatchCode { get; set; }

        /// <summary>
        /// True if the match comes from WatchAsync. Sending, calls and statuses then throw FailedPrecondition.
        /// </summary>
        public bool IsSpectator { get; internal set; }

        /// <summary>An authoritative match's label when this player joined.</summary>
        public string Label { get; private set; } = "";

        /// <summary>The code with which others join, in upper case, if the match was played or watched with one.</summary>
        public string Code { get; internal set; } = "";

        /// <summary>
        /// Returns the version 5 UUID that the server derives when one of Nakama's clients names a match.
        /// </summary>
        internal static Guid NamedId(string name)
        {
            var input =
                new Writer().Id(new Guid("521be736-0d8c-4c41-9a7e-145f83c26bd0")).Raw(Encoding.UTF8.GetBytes(name));
#pragma warning disable CA5350 // the hash protects nothing
            using var sha1 = System.Security.Cryptography.SHA1.Create();
#pragma warning restore CA5350
            var id = sha1.ComputeHash(input.Buffer, 2, input.Length - 2).AsSpan(0, 16); // without the msgpack header
            (id[6], id[8]) = ((byte)(id[6] & 0x0f | 0x50), (byte)(id[8] & 0x3f | 0x80));
            StreamId.SwapOrder(id);
            return new Guid(id);
        }

        /// <summary>The server marks the type of a match in the ids that it assigns.</summary>
        private static string Mark(Guid id) => id.ToString()[14..23];

        internal static bool IsAuthoritative(Guid id) => Mark(id) == "8a7c-b001";

        internal static bool IsTurnBased(Guid id) => Mark(id) == "8a7c-b002";

        private protected override void CheckPlayer(string action)
        {
            if (IsSpectator) throw new ThrongException(ErrorCode.FailedPrecondition, $"a spectator cannot {action}");
        }

        private protected override async Task Enter()
        {
            if (Id == Guid.Empty) throw ThrongException.Invalid("the id of the match is empty");
            if (IsTurnBased(Id)) throw ThrongException.Invalid("this match is turn-based: use JoinTurnMatchAsync");
            if (!IsAuthoritative(Id)) await base.Enter();
            else if (IsSpectator) Accepted(await Client.Own.Match.WatchAsync(Id, WatchCode, paced: true, cancel: Stop));
            else Accepted(await Client.Own.Match.JoinAsync(Id, Options.Metadata, Stop, paced: true, movable: Movable));
        }
    }

    /// <summary>
    /// A turn-based match. Its members are the players who are watching it now. Leaving does not resign.
    /// </summary>
    public sealed class TurnMatch : JoinedStream
    {
        private TurnView? _view;

        internal TurnMatch(Client client, Guid id, JoinOptions? options) : base(client, StreamId.Match(id), options) { }

        /// <summary>
        /// The match has reached a later turn. Turns that passed while the client was offline are skipped.
        /// </summary>
        public event Action<TurnView>? TurnChanged;

        public Guid Id => Stream.Id;
        /// <summary>This player's latest view of the match.</summary>
        public TurnView View => _view!;

        /// <summary>Makes a move in the current turn. It is applied once, even if the SDK has to resend it.</summary>
        public Task<TurnView> PlayAsync(byte[] data, CancellationToken cancel = default) =>
            Loop.Run(async () => See(await Client.Turn.PlayAsync(Id, View.Turn, data, cancel: cancel)));

        public Task<TurnView> PlayAsync(string text, CancellationToken cancel = default) =>
            PlayAsync(Encoding.UTF8.GetBytes(text), cancel);

        /// <summary>Resigns if the match is running, and removes it from the player's list.</summary>
        public Task ResignAsync(CancellationToken cancel = default) =>
            Task.WhenAll(LeaveAsync(), Client.Turn.LeaveAsync(Id, cancel: cancel));

        private TurnView See(TurnView view)
        {
            if (_view == null || view.Turn > _view.Turn) Loop.Raise(TurnChanged, _view = view);
            return View;
        }

        private protected override async Task Refresh()
        {
            var view = Client.Own.Turn.GetAsync(Id, cancel: Stop);
            await Task.WhenAll(view, base.Refresh());
            See(await view);
        }

        internal override void Receive(PushKind kind, object body)
        {
            if (body is TurnView view) See(view);
            else base.Receive(kind, body);
        }
    }
}
