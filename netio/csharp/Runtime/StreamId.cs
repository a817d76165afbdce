#nullable enable
using System;

namespace Throng
{
    /// <summary>The kinds of stream. The values are their numbers in the protocol.</summary>
    public enum StreamKind { Status = 1, Room = 2, Direct = 3, Group = 4, Match = 5, Party = 6, Custom = 16 }

    /// <summary>Names a set of sessions that receive the same pushes.</summary>
    public readonly struct StreamId : IEquatable<StreamId>
    {
        internal StreamId(StreamKind kind, string? name = null, Guid id = default, Guid other = default) =>
            (Kind, Name, Id, Other) = (kind, name, id, other);

        public StreamKind Kind { get; }
        /// <summary>The name of a room or a custom stream.</summary>
        public string? Name { get; }
        /// <summary>The id of a user, group, match or party.</summary>
        public Guid Id { get; }
        /// <summary>The second user of a direct chat.</summary>
        public Guid Other { get; }

        public static StreamId Status(Guid user) => new(StreamKind.Status, id: user);
        public static StreamId Room(string name) => new(StreamKind.Room, name);
        public static StreamId Group(Guid group) => new(StreamKind.Group, id: group);
        public static StreamId Match(Guid match) => new(StreamKind.Match, id: match);
        public static StreamId Party(Guid party) => new(StreamKind.Party, id: party);
        public static StreamId Custom(string name) => new(StreamKind.Custom, name);
        public static StreamId Direct(Guid a, Guid b) =>
            string.CompareOrdinal(a.ToString(), b.ToString()) < 0 ? new(StreamKind.Direct, null, a, b)
                : new(StreamKind.Direct, null, b, a);

        public bool Equals(StreamId other) =>
            Kind == other.Kind && Name == other.Name && Id == other.Id && Other == other.Other;
        public override bool Equals(object? obj) => obj is StreamId other && Equals(other);
        public override int GetHashCode() =>
            Name?.GetHashCode(StringComparison.Ordinal) ?? Id.GetHashCode() ^ Other.GetHashCode();
        public static bool operator ==(StreamId a, StreamId b) => a.Equals(b);
        public static bool operator !=(StreamId a, StreamId b) => !a.Equals(b);

        public override string ToString() => Kind.ToString().ToLowerInvariant() +
            (Name != null ? $":{Name}" : Kind == StreamKind.Direct ? $":{Id}:{Other}" : $":{Id}");

        /// <summary>
        /// Converts between a UUID's byte order and Guid's, whose first three fields are little-endian.
        /// </summary>
        internal static void SwapOrder(Span<byte> id)
        {
            id[..4].Reverse();
            id[4..6].Reverse();
            id[6..8].Reverse();
        }
    }
}
