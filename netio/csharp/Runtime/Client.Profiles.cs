#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>A player's own profile, with the wallet and the ways to log in.</summary>
    public sealed class OwnAccount
    {
        internal OwnAccount(ProfileUser profile, IReadOnlyDictionary<string, long> wallet,
            IReadOnlyList<AccountIdentity> identities) => (Profile, Wallet, Identities) = (profile, wallet, identities);

        public ProfileUser Profile { get; }
        public IReadOnlyDictionary<string, long> Wallet { get; }
        public IReadOnlyList<AccountIdentity> Identities { get; }
    }

    // This part of Client combines the requests for a profile.
    public sealed partial class Client
    {
        /// <summary>The most users in one request for profiles.</summary>
        private const int UsersMax = 100;

        /// <summary>Returns the player's profile, wallet and ways to log in.</summary>
        public Task<OwnAccount> MeAsync(CancellationToken cancel = default) => Loop.Run(async () =>
        {
            var (wallet, account) = (Wallet.GetAsync(cancel: cancel), Account.FindAsync(cancel: cancel));
            var profile = await Profile.GetAsync(new[] { UserId }, cancel: cancel);
            return new OwnAccount(profile.Users[0], (await wallet).Amounts, (await account).Identities);
        });

        /// <summary>
        /// Changes the username, then the display name, then the rest of the profile. It stops at the first error.
        /// </summary>
        public Task UpdateProfileAsync(string? username = null, string? displayName = null, string? avatarUrl = null,
            string? language = null, string? location = null, string? timezone = null,
            CancellationToken cancel = default) => Loop.Run(async () =>
        {
            if (username != null) await Account.RenameAsync(username, cancel: cancel);
            if (displayName != null) await Account.DisplayNameAsync(displayName, cancel: cancel);
            if ((avatarUrl ?? language ?? location ?? timezone) != null)
                await Profile.UpdateAsync(avatarUrl, language, location, timezone, cancel: cancel);
        });

        /// <summary>
        /// Returns all of the player's friends, invitations and blocks, or those in one state, with their profiles.
        /// </summary>
        public Task<List<(FriendEntry Entry, ProfileUser Profile)>> FriendsAsync(FriendState? state = null,
            CancellationToken cancel = default) =>
            WithProfiles(async cursor =>
            {
                var page = await Friend.ListAsync(state, UsersMax, cursor, cancel: cancel);
                return (page.Entries, page.Next);
            }, (FriendEntry entry) => entry.User, cancel);

        /// <summary>Returns all of a group's members and join requests, with their profiles.</summary>
        public Task<List<(GroupStanding Entry, ProfileUser Profile)>> GroupMembersAsync(Guid group,
            CancellationToken cancel = default) =>
            WithProfiles(async cursor =>
            {
                var page = await Group.MembersAsync(group, null, UsersMax, cursor, cancel);
                return (page.Members, page.Next);
            }, (GroupStanding entry) => entry.User, cancel);

        /// <summary>Reads all pages of a list of users, and adds their profiles. Deleted users are left out.</summary>
        private Task<List<(T Entry, ProfileUser Profile)>> WithProfiles<T>(
            Func<byte[]?, Task<(IReadOnlyList<T>, byte[]?)>> read, Func<T, Guid> userOf,
            CancellationToken cancel) => Loop.Run(async () =>
        {
            var (all, cursor) = (new List<(T, ProfileUser)>(), default(byte[]));
            do
            {
                IReadOnlyList<T> entries;
                (entries, cursor) = await read(cursor);
                if (entries.Count == 0) continue;
                var profiles = await Profile.GetAsync(entries.Select(userOf).ToArray(), cancel: cancel);
                all.AddRange(entries.Join(profiles.Users, userOf, p => p.Id, (entry, profile) => (entry, profile)));
            } while (cursor?.Length > 0);
            return all;
        });
    }
}
