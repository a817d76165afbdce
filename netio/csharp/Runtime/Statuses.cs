#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>The status of a followed user.</summary>
    public sealed class UserStatus
    {
        internal UserStatus(Guid user, string? status) => (User, Online, Status) = (user, status != null, status ?? "");

        public Guid User { get; }
        public bool Online { get; }
        /// <summary>The text that the user has set. It is empty if the user is offline.</summary>
        public string Status { get; }
    }

    /// <summary>Follows the statuses of other users.</summary>
    internal sealed class Statuses
    {
        /// <summary>The most users in one request.</summary>
        private const int UsersMax = 100;

        private readonly Client _client;
        // Version counts a user's pushes, to detect a read that one has overtaken.
        private readonly Dictionary<Guid, (string? Status, int Version)> _users = new();
        private readonly HashSet<Guid> _stale = new();
        private readonly Alarm _retry = new();
        private bool _running;
        private bool _tracks; // a hook of the game rules out presence.follow, so each status is a hidden stream

        public Statuses(Client client) => _client = client;

        private static IEnumerable<Guid[]> Chunks(Guid[] users) =>
            Enumerable.Range(0, (users.Length + UsersMax - 1) / UsersMax)
                .Select(i => users.Skip(i * UsersMax).Take(UsersMax).ToArray());

        private Task<bool> Send(string name, int kind, Guid[] users) =>
            new Sender(_client.Connection.Requests, own: true).Send(name, kind, Mode.Read,
                w => w.Array(1).List(users, static (w, user) => w.Id(user)), static _ => true, null, default);

        public async Task<UserStatus[]> Follow(Guid[] users)
        {
            var added = users.Where(user => _users.TryAdd(user, default)).ToList();
            try { foreach (var some in Chunks(users)) await Subscribe(some); }
            catch (ThrongException)
            {
                added.ForEach(user => _users.Remove(user));
                throw;
            }
            return users.Select(user => new UserStatus(user, _users.GetValueOrDefault(user).Status)).ToArray();
        }

        public Task Unfollow(Guid[] users)
        {
            var followed = users.Where(_users.Remove).ToArray();
            return Task.WhenAll(_tracks
                ? followed.Select(user => (Task)_client.Own.Presence.UntrackAsync(StreamId.Status(user)))
                : Chunks(followed).Select(some => Send("presence.unfollow", Frames.Unfollow, some)));
        }

        private async Task Subscribe(Guid[] users)
        {
            try { if (!_tracks) await Send("presence.follow", Frames.Follow, users); }
            catch (ThrongException e) when (e.Code == ErrorCode.Unimplemented) { _tracks = true; }
            if (_tracks)
                await Task.WhenAll(users.Select(user =>
                    _client.Own.Presence.TrackAsync(StreamId.Status(user), hidden: true)));
            var versions = users.Select(user => _users.GetValueOrDefault(user).Version).ToArray();
            var online = (await _client.Own.Session.OnlineAsync(users)).Users;
            await Task.WhenAll(users.Select(async (user, i) =>
            {
                var page = online.Contains(user) ? await _client.Own.Presence.ListAsync(StreamId.Status(user)) : null;
                if (_users.TryGetValue(user, out var followed) && followed.Version == versions[i])
                    Set(user, page?.Members.Count > 0 ? page.Members[^1].Status : null);
            }));
        }

        private void Set(Guid user, string? status)
        {
            if (_users[user].Status == status) return;
            _users[user] = (status, _users[user].Version);
            _client.Announce(new UserStatus(user, status));
        }

        public void Changed(PresenceChangedEvent e)
        {
            var user = e.Stream.Id;
            if (e.Stream.Kind != StreamKind.Status || !_users.TryGetValue(user, out var followed)) return;
            _users[user] = (followed.Status, followed.Version + 1);
            if (e.Count == 0) Set(user, null);
            else if (e.Joined.Concat(e.Updated).LastOrDefault() is { } latest) Set(user, latest.Status);
            else if (_stale.Add(user)) _ = CatchUp(); // one of several sessions has left
        }

        /// <summary>Follows all users again, because follows end with the connection.</summary>
        public void Reconnected()
        {
            _stale.UnionWith(_users.Keys);
            _retry.Ring();
            _ = CatchUp();
        }

        private async Task CatchUp()
        {
            if (_running) return;
            for (_running = true; _stale.Count > 0 && _client.State != ConnectionState.Closed;)
            {
                var users = _stale.Take(UsersMax).ToArray().Where(_stale.Remove).Where(_users.ContainsKey).ToArray();
                try { if (users.Length > 0) await Subscribe(users); }
                catch (ThrongException e)
                {
                    if (e.Transient) _stale.UnionWith(users);
                    else _client.ReportError(e);
                    await _retry.Wait(1000);
                }
            }
            _running = false;
        }
    }
}
