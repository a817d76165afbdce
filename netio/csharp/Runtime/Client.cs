#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>
    /// A player's session. Properties such as Board and Storage have a method for each of the server's operations.
    /// Methods may
    /// be called from any thread. Events are raised on the thread that called ConnectAsync, if it has a synchronization
    /// context.
    /// </summary>
    public sealed partial class Client : Operations, IAsyncDisposable, IDisposable
    {
        /// <summary>How long CloseAsync waits for unanswered writes and for the end of the session.</summary>
        private const double CloseWithin = 5000;

        private Task<JoinedStream?> _ownStatus = Task.FromResult<JoinedStream?>(null);
        private Task? _closed;

        public Guid UserId => Connection.Welcome!.User;
        /// <summary>The id of the session. It changes when a session is lost.</summary>
        public ulong SessionId => Connection.Welcome!.Session;
        public ConnectionState State => Connection.State;
        /// <summary>The address of the current node.</summary>
        public Uri Address => Connection.Address;
        /// <summary>The latest tokens, if the login used the HTTP API. Login.Token accepts them.</summary>
        public Tokens? Tokens => Connection.Credentials.Tokens;
        /// <summary>True if a login over the HTTP API created the account.</summary>
        public bool Created => Connection.Credentials.Created;
        public Purchases Purchases { get; }

        /// <summary>
        /// Logs a player in. It tries a cluster's addresses in random order, and fails if none works. From then on,
        /// the client
        /// reconnects by itself until it is closed.
        /// </summary>
        /// <param name="addresses">A comma-separated list, such as "tcp://127.0.0.1:7400". The schemes are tcp, tls, ws
        /// and wss.</param>
        public static async Task<Client> ConnectAsync(string addresses, Login login, Options? options = null,
            CancellationToken cancel = default)
        {
            cancel.ThrowIfCancellationRequested();
            var client = new Client(new Connection(addresses, login, options ?? new Options()));
            _ = client.Loop.Run(client.Connection.Run);
            using var registration = client.Loop.OnCancel(() =>
            {
                if (!client._opened.Task.IsCompleted)
                    client.Connection.Close(new ThrongException(ErrorCode.Cancelled, "the login was cancelled"));
            }, cancel);
            if (await client._opened.Task.ConfigureAwait(false) is not { } error) return client;
            cancel.ThrowIfCancellationRequested();
            throw error;
        }

        /// <summary>
        /// Calls a function of the game's server code. If the reply is lost, the function is not called again unless it
        /// is
        /// idempotent, and the exception has OutcomeUnknown.
        /// </summary>
        public async Task<string> CallAsync(string name, string payload = "", bool idempotent = false,
            CancellationToken cancel = default) =>
            (await Function.CallAsync(name, payload, null, idempotent, cancel).ConfigureAwait(false)).Payload;

        /// <summary>
        /// Stores one of the player's objects, whose value is a JSON object, and returns its new version.
        /// </summary>
        public async Task<string> SaveAsync(string collection, string key, string value, string? version = null,
            Permission? read = null, CancellationToken cancel = default)
        {
            var written = new StorageWritten(collection, key, value) { Version = version, Read = read };
            return (await Storage.WriteAsync(new[] { written }, cancel).ConfigureAwait(false)).Acks[0].Version;
        }

        /// <summary>Returns the value of a stored object, or null. The owner is this player by default.</summary>
        public async Task<string?> LoadAsync(string collection, string key, Guid? owner = null,
            CancellationToken cancel = default)
        {
            var id = new StorageObjectId(collection, key) { Owner = owner ?? UserId };
            var found = (await Storage.ReadAsync(new[] { id }, cancel).ConfigureAwait(false)).Objects;
            return found.Count > 0 ? found[0].Value : null;
        }

        private Task<T> Open<T>(T stream, CancellationToken cancel) where T : JoinedStream =>
            Loop.Run(async () => (T)await stream.Open(cancel));

        /// <summary>Joins a chat room. Anyone who knows its name can.</summary>
        public Task<Room> JoinRoomAsync(string name, JoinOptions? options = null, CancellationToken cancel = default) =>
            Open(new Room(this, StreamId.Room(name), options), cancel);

        /// <summary>Joins the chat with one other player.</summary>
        public Task<Room> JoinDirectAsync(Guid user, JoinOptions? options = null, CancellationToken cancel = default) =>
            Open(new Room(this, StreamId.Direct(UserId, user), options), cancel);

        /// <summary>Joins the chat of one of the player's groups.</summary>
        public Task<Room> JoinGroupChatAsync(Guid group, JoinOptions? options = null,
            CancellationToken cancel = default) =>
            Open(new Room(this, StreamId.Group(group), options), cancel);

        /// <summary>Joins a custom stream, which has members but no chat.</summary>
        public Task<JoinedStream> JoinStreamAsync(string name, JoinOptions? options = null,
            CancellationToken cancel = default) =>
            Open(new JoinedStream(this, StreamId.Custom(name), options), cancel);

        /// <summary>Creates a relayed match, in which the server only forwards the players' data.</summary>
        public Task<Match> CreateMatchAsync(JoinOptions? options = null, CancellationToken cancel = default) =>
            JoinMatchAsync(Guid.NewGuid(), options, cancel);

        /// <summary>Creates or joins the relayed match with this name.</summary>
        public Task<Match> CreateMatchAsync(string name, JoinOptions? options = null,
            CancellationToken cancel = default) =>
            JoinMatchAsync(global::Throng.Match.NamedId(name), options, cancel);

        /// <summary>
        /// Joins a relayed or authoritative match. A relayed match begins with its first player, so any new id works.
        /// </summary>
        public Task<Match> JoinMatchAsync(Guid id, JoinOptions? options = null, CancellationToken cancel = default) =>
            Open(new Match(this, id, options), cancel);

        /// <summary>
        /// Joins a match by an id from server code or from Nakama's SDKs, which ends in a dot and a node's name.
        /// </summary>
        public Task<Match> JoinMatchAsync(string id, JoinOptions? options = null, CancellationToken cancel = default) =>
            JoinMatchAsync(Ids.Parse(id), options, cancel);

        /// <summary>Watches one of the player's turn-based matches.</summary>
        public Task<TurnMatch> JoinTurnMatchAsync(Guid id, JoinOptions? options = null,
            CancellationToken cancel = default) =>
            Open(new TurnMatch(this, id, options), cancel);

        public Task<TurnMatch> JoinTurnMatchAsync(string id, JoinOptions? options = null,
            CancellationToken cancel = default) =>
            JoinTurnMatchAsync(Ids.Parse(id), options, cancel);

        /// <summary>Waits until the matchmaker finds other players. Cancelling removes the ticket.</summary>
        public Task<MatchmakerMatched> MatchmakeAsync(Ticket? ticket = null, CancellationToken cancel = default) =>
            Searches.Find(ticket, null, cancel);

        /// <summary>Waits for the matchmaker, and joins the match.</summary>
        public Task<Match> FindMatchAsync(Ticket? ticket = null, JoinOptions? options = null,
            CancellationToken cancel = default) =>
            Loop.Run(async () => await JoinMatchAsync((await MatchmakeAsync(ticket, cancel)).Match, options, cancel));

        /// <summary>
        /// Creates a party that this player leads. Unless it is open, the leader must accept each member.
        /// </summary>
        public Task<Party> CreatePartyAsync(bool open = false, int size = 4, bool hidden = false, string label = "",
            CancellationToken cancel = default) =>
            Open(new Party(this, Guid.NewGuid(),
                (id, stop) => Own.Party.CreateAsync(id, open, hidden, size, label, stop)), cancel);

        /// <summary>Joins a party. If it is not open, this waits for the leader's answer.</summary>
        public Task<Party> JoinPartyAsync(Guid id, CancellationToken cancel = default) =>
            Open(new Party(this, id, Own.Party.JoinAsync), cancel);

        public Task<Party> JoinPartyAsync(string id, CancellationToken cancel = default) =>
            JoinPartyAsync(Ids.Parse(id), cancel);

        /// <summary>
        /// Sets the status that followers see. With null, which is the initial status, the player appears offline.
        /// </summary>
        public Task SetStatusAsync(string? status) => Loop.Run(() =>
        {
            var (before, own) = (_ownStatus, StreamId.Status(UserId));
            async Task<JoinedStream?> Apply()
            {
                var stream = await before;
                if (stream is { IsClosed: false })
                    await (status == null ? stream.LeaveAsync() : stream.SetStatusAsync(status));
                else if (status != null)
                    stream = await new JoinedStream(this, own, new() { Status = status }).Open(default);
                return stream;
            }
            async Task<JoinedStream?> Keep(Task<JoinedStream?> after)
            {
                await Background(after, mayFail: true);
                return await (after.IsCompletedSuccessfully ? after : before);
            }
            var applied = Apply();
            _ownStatus = Keep(applied);
            return applied;
        });

        /// <summary>
        /// Returns the statuses of up to 1,000 other users, and reports their changes as StatusChanged events.
        /// </summary>
        public Task<UserStatus[]> FollowAsync(params Guid[] users) => Loop.Run(() => _statuses.Follow(users.ToArray()));

        public Task UnfollowAsync(params Guid[] users) => Loop.Run(() => _statuses.Unfollow(users));

        /// <summary>
        /// Adds another way to log in to this account. It uses the HTTP API, so it needs the ApiKey option.
        /// </summary>
        public Task LinkAsync(Login login, CancellationToken cancel = default) => Post("account/link", login, cancel);

        /// <summary>Removes a way to log in. It uses the HTTP API, so it needs the ApiKey option.</summary>
        public Task UnlinkAsync(Login login, CancellationToken cancel = default) =>
            Post("account/unlink", login, cancel);

        /// <summary>
        /// Adds the player's friends on Facebook or Steam. It uses the HTTP API, so it needs the ApiKey option.
        /// </summary>
        public Task ImportFriendsAsync(Login from, CancellationToken cancel = default) => Post("friend", from, cancel);

        private Task Post(string path, Login login, CancellationToken cancel) => Loop.Run(async () =>
        {
            var (route, body) = (login.PathOf(path), await login.Body(Connection));
            if (route == "account/link/steam") body = Json.Object(("account", body));
            await Connection.Credentials.Call(route, body, cancel);
        });

        /// <summary>Checks the connection now. Call it when the game returns to the foreground.</summary>
        public void Wake()
        {
            using (Loop.Enter()) Connection.Wake();
        }

        /// <summary>Waits briefly for unanswered writes, and ends the session.</summary>
        public Task CloseAsync() => Loop.Run(() => _closed ??= End());

        public ValueTask DisposeAsync() => new(CloseAsync());

        /// <summary>Closes the client at once, as a game must when it quits. Unanswered writes fail.</summary>
        public void Dispose() => Stop(suspend: false);

        private async Task End()
        {
            var deadline = Loop.Now + CloseWithin;
            _closing = true;
            while (Connection.Requests.Writing && Loop.Now < deadline) await Task.Delay(20);
            using var limit = new CancellationTokenSource((int)Math.Max(deadline - Loop.Now, 1000));
            // If this fails, the session expires by itself.
            if (State == ConnectionState.Connected) await Background(Own.Session.EndAsync(cancel: limit.Token));
            Connection.Close(new ThrongException(ErrorCode.Cancelled, "the client was closed"));
        }
    }
}
