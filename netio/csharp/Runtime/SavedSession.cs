#nullable enable
using System;
using System.Linq;

namespace Throng
{
    /// <summary>
    /// Keeps a session for the next run of the game, for example in PlayerPrefs. Only one running client may use it.
    /// </summary>
    public interface ISessionStore
    {
        /// <summary>Returns the text that was saved last, or null. ConnectAsync calls it.</summary>
        string? Load();
        /// <summary>
        /// Stores a short secret text. It is called like an event handler, after each reconnect, join and leave.
        /// </summary>
        void Save(string state);
    }

    /// <summary>What a client needs to continue the session of an earlier run.</summary>
    internal sealed class SavedSession
    {
        public Guid User;
        public ulong Session;
        public byte[] Resume = null!;
        public StreamId[] Streams = null!, Leaving = null!;
        public Guid[] Tickets = null!;

        public string Encode() => Convert.ToBase64String(new Writer().Array(6).Id(User).Session(Session).Bytes(Resume)
            .List(Streams, static (w, s) => w.Stream(s)).List(Leaving, static (w, s) => w.Stream(s))
            .List(Tickets, static (w, id) => w.Id(id)).Written.ToArray());

        /// <summary>Returns null for damaged text, or the game could never connect again.</summary>
        public static SavedSession? Decode(string? text)
        {
            if (string.IsNullOrEmpty(text)) return null;
            try
            {
                var bytes = Convert.FromBase64String(text);
                var r = new Reader().Reset(bytes, 0, bytes.Length);
                r.Array(6);
                return new()
                {
                    User = r.Id(),
                    Session = r.Session(),
                    Resume = r.Bytes(),
                    Streams = r.List(static r => r.Stream()),
                    Leaving = r.List(static r => r.Stream()),
                    Tickets = r.List(static r => r.Id()),
                };
            }
            catch (Exception e) when (e is FormatException or ThrongException) { return null; }
        }
    }

    // This part of Client saves the session.
    public sealed partial class Client
    {
        /// <summary>
        /// The real-time matches that the player was in before a restart; see <see cref="Options.SessionStore"/>. Join
        /// them again within 15 seconds, or 70 for an authoritative match. Otherwise the client leaves them.
        /// </summary>
        public Guid[] RestoredMatches => Restored(StreamKind.Match);
        /// <summary>Like <see cref="RestoredMatches"/>, for parties.</summary>
        public Guid[] RestoredParties => Restored(StreamKind.Party);

        private Guid[] Restored(StreamKind kind) => Loop.Run(() => Departures.Unclaimed.Keys
            .Where(s => s.Kind == kind && !global::Throng.Match.IsTurnBased(s.Id)).Select(s => s.Id).ToArray());

        /// <summary>
        /// Closes the client at once, and leaves its session in <see cref="Options.SessionStore"/> for the next run.
        /// The store is called on this thread.
        /// </summary>
        public void Suspend() => Stop(suspend: true);

        private void Stop(bool suspend)
        {
            string? state;
            using (Loop.Enter())
            {
                if (State == ConnectionState.Closed) return;
                (state, _closing, _stored) = (suspend ? Encode() : "", true, true);
                if (!suspend) _ = Background(Own.Session.EndAsync());
                Connection.Close(new ThrongException(ErrorCode.Cancelled, "the client was closed"));
            }
            Connection.Options.SessionStore?.Save(state); // a game that quits raises no more events
        }

        private bool _stored; // the last state has been saved

        /// <summary>Saves the session once the current change is complete.</summary>
        internal void Store()
        {
            if (Connection.Options.SessionStore is not { } store || Connection.Welcome == null) return;
            Loop.Post(_ =>
            {
                if (!_stored) Loop.Raise(store.Save, (_stored = State == ConnectionState.Closed) ? "" : Encode());
            }, null);
        }

        private string Encode() => new SavedSession
        {
            User = UserId,
            Session = SessionId,
            Resume = Connection.Welcome!.Resume,
            Streams = Streams.Keys.Union(Departures.Unclaimed.Keys).Except(Watched).Where(IsValid).ToArray(),
            // The next run withdraws a request to join a party, instead of waiting for the leader's answer.
            Leaving = Streams.Keys.Where(s => Streams[s] is Party { Opened: false }).Except(Departures.Unclaimed.Keys)
                .Union(Departures.Pending.Keys).Union(Watched).Where(IsValid).ToArray(),
            Tickets = Searches.Tickets,
        }.Encode();

        // The next run stops watching, because a game joins the restored matches, which would take a seat.
        private StreamId[] Watched => Streams.Keys.Where(s => Streams[s] is Match { IsSpectator: true }).ToArray();

        private static bool IsValid(StreamId s) => s.Name != null || s.Id != Guid.Empty;
    }
}
