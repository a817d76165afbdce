#nullable enable
using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Net.Security;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>A way to identify a player.</summary>
    public sealed class Login
    {
        private readonly (string Name, string Value)[] _fields;

        private Login(string provider, params (string, string)[] fields) => (Name, _fields) = (provider, fields);

        /// <summary>The HTTP API's name for the provider, which is empty for the game's own.</summary>
        private string Name { get; }
        private string? Payload { get; set; }
        /// <summary>The provider's name in hello, if the login does not need the HTTP API.</summary>
        internal string? Direct { get; private set; }
        internal Func<Task<string>>? Source { get; private set; }
        internal Tokens? Stored { get; private set; }

        /// <summary>A secret id of 10 to 128 bytes, which the device generates and stores.</summary>
        public static Login Device(string id) => new("device", ("id", id)) { Direct = "device" };
        /// <summary>A secret id of 6 to 128 bytes that the game chooses.</summary>
        public static Login Custom(string id) => new("custom", ("id", id)) { Direct = "custom" };
        /// <summary>A token from your account service.</summary>
        public static Login Jwt(string token) => new("custom", ("id", token)) { Direct = "jwt" };
        /// <summary>
        /// Tokens from your account service. The function is called again when the server rejects its token.
        /// </summary>
        public static Login Jwt(Func<Task<string>> token) => new("custom") { Direct = "jwt", Source = token };
        public static Login Email(string address, string password) =>
            new("email", ("email", address), ("password", password));
        public static Login Apple(string token) => new("apple", ("token", token));
        public static Login Google(string token) => new("google", ("token", token));
        public static Login Facebook(string token) => new("facebook", ("token", token));
        public static Login FacebookInstant(string signedPlayerInfo) =>
            new("facebookinstantgame", ("signed_player_info", signedPlayerInfo));
        public static Login Steam(string ticket) => new("steam", ("token", ticket));
        /// <summary>An OpenID Connect ID token.</summary>
        public static Login Oidc(string token) => new("custom", ("id", token));
        /// <summary>The proof of identity that GameKit's fetchItems returns.</summary>
        public static Login GameCenter(string playerId, string bundleId, long timestamp, string salt, string signature,
            string publicKeyUrl) =>
            new("gamecenter", ("player_id", playerId), ("bundle_id", bundleId), ("public_key_url", publicKeyUrl),
                ("timestamp_seconds", timestamp.ToString(CultureInfo.InvariantCulture)), ("salt", salt),
                ("signature", signature));
        /// <summary>
        /// One of the game's own providers, which server code has registered. It receives the payload, a JSON object.
        /// </summary>
        public static Login Provider(string name, string payload = "{}") =>
            new("", ("provider", name)) { Payload = payload };
        /// <summary>The tokens of an earlier login over HTTP; see <see cref="Client.Tokens"/>.</summary>
        public static Login Token(string token, string? refreshToken = null) =>
            new("") { Stored = new Tokens(token, refreshToken) };

        /// <summary>Returns the HTTP API's path for an action with this provider.</summary>
        internal string PathOf(string action) => Name == "" ? action : $"{action}/{Name}";

        internal async Task<(string Name, string Value)[]> Fields(Connection connection)
        {
            if (Source == null) return _fields;
            // The game's function must run in the game's context, like an event handler.
            var started = new TaskCompletionSource<Task<string>>(TaskCreationOptions.RunContinuationsAsynchronously);
            async Task<string> Call() => await Source();
            connection.Loop.Raise(() => started.SetResult(Call()));
            var token = started.Task.Unwrap();
            if (await Task.WhenAny(token, Task.Delay(connection.Options.Patience)) == token)
                return new[] { ("id", await token) };
            throw ThrongException.Unavailable("the function that fetches the JWT has not returned");
        }

        internal async Task<string> Body(Connection connection, IReadOnlyDictionary<string, string>? vars = null)
        {
            var fields = (await Fields(connection)).Select(f => (f.Name, Json.Quote(f.Value)));
            var variables = vars == null ? null : Json.Object(vars.Select(v => (v.Key, Json.Quote(v.Value))));
            return Json.Object(fields.Append(("vars", variables)).Append(("payload", Payload)));
        }
    }

    /// <summary>The tokens of a login over HTTP. Store them to connect later without the player's password.</summary>
    public sealed class Tokens
    {
        internal Tokens(string token, string? refreshToken) => (Token, RefreshToken) = (token, refreshToken);

        public string Token { get; }
        public string? RefreshToken { get; }
    }

    /// <summary>
    /// A client's settings. With any of the first four, device, custom and JWT logins use the HTTP API, as all others
    /// do.
    /// </summary>
    public sealed class Options
    {
        /// <summary>
        /// The server's api_key. The default, "defaultkey", works only with a server on a loopback address.
        /// </summary>
        public string? ApiKey { get; set; }
        /// <summary>The username of a new account.</summary>
        public string? Username { get; set; }
        /// <summary>Whether to create an account that does not exist. The default is true.</summary>
        public bool? Create { get; set; }
        /// <summary>Session variables, which server code can read.</summary>
        public IReadOnlyDictionary<string, string>? Vars { get; set; }
        /// <summary>The version of the game's build, such as "1.4.2". An operator can refuse older builds.</summary>
        public string? GameVersion { get; set; }
        /// <summary>How long a request is retried, up to five minutes.</summary>
        public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(60);
        /// <summary>The silence before a ping, and the time limit for its reply or a login.</summary>
        public TimeSpan Patience { get; set; } = TimeSpan.FromSeconds(10);
        /// <summary>
        /// Where events are raised. By default, it is the context that calls ConnectAsync, or else the thread pool.
        /// </summary>
        public SynchronizationContext? Context { get; set; }
        /// <summary>
        /// Replaces the system's check of the server's TLS certificate. If a transport ignores it, as Mono's WebSocket
        /// does, connecting fails before the login is sent on it.
        /// </summary>
        public RemoteCertificateValidationCallback? ValidateCertificate { get; set; }
        /// <summary>
        /// Opens the connections instead of the SDK's sockets. Logins over HTTP do not use it. If the game's address is
        /// ws:// or wss://, it also gets the WebSocket URLs of the nodes to which the session moves.
        /// </summary>
        public TransportFactory? Transport { get; set; }
        /// <summary>Keeps the session, so that a restarted game gets its places in matches and parties back.</summary>
        public ISessionStore? SessionStore { get; set; }
    }
}
