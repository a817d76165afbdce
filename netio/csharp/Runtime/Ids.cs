#nullable enable
using System;
using System.Globalization;

namespace Throng
{
    /// <summary>Converts the ids that server code, the admin API and other SDKs show.</summary>
    public static class Ids
    {
        /// <summary>Parses a UUID. That of a match or party may end in a dot and a node's name.</summary>
        public static Guid Parse(string id) =>
            Guid.TryParse(id.Split('.')[0], out var uuid) ? uuid
                : throw ThrongException.Invalid($"\"{id}\" is not a UUID");

        /// <summary>Parses a session id: a UUID, 16 hexadecimal digits, or a decimal number.</summary>
        public static ulong ParseSession(string id)
        {
            const string zeros = "00000000-0000-0000-";
            var text = id.Length == 36 && id[..zeros.Length] == zeros ? id[zeros.Length..].Remove(4, 1) : id;
            var style = text.Length == 16 ? NumberStyles.AllowHexSpecifier : NumberStyles.None;
            return ulong.TryParse(text, style, CultureInfo.InvariantCulture, out var session) ? session
                : throw ThrongException.Invalid($"\"{id}\" is not a session id");
        }
    }
}
