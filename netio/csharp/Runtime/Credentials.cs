#nullable enable
using System;
using System.Net.Http;
using System.Text;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>
    /// Supplies the credential for each hello, keeps the HTTP API's tokens fresh, and calls that API.
    /// </summary>
    internal sealed class Credentials
    {
        private const int ReplyBytesMax = 4 << 20;

        private readonly Connection _connection;
        private readonly Login _login;
        private readonly Options _options;
        private string? _direct;
        private double _renewAt;

        public Credentials(Connection connection, Login login, Options options)
        {
            (_connection, _login, _options, Tokens) = (connection, login, options, login.Stored);
            RenewAfter(0.5 - LifeOf(Tokens?.Token).Age);
        }

        public Tokens? Tokens { get; private set; }
        /// <summary>True if the login created the account.</summary>
        public bool Created { get; private set; }

        /// <summary>Returns a token's life in milliseconds, and the fraction of it that is over.</summary>
        private static (double Life, double Age) LifeOf(string? token)
        {
            var payload = token?.Split('.') is { Length: 3 } parts ? parts[1].Replace('-', '+').Replace('_', '/') : "";
            var (padded, bytes) = (payload.PadRight((payload.Length + 3) / 4 * 4, '='), new byte[payload.Length]);
            if (!Convert.TryFromBase64String(padded, bytes, out var length)) return (double.MaxValue, 0);
            var claims = Json.Parse(Encoding.UTF8.GetString(bytes, 0, length));
            if (!long.TryParse(claims["iat"].Text, out var from) || !long.TryParse(claims["exp"].Text, out var to))
                return (double.MaxValue, 0);
            return (1000.0 * (to - from), (DateTimeOffset.UtcNow.ToUnixTimeSeconds() - from) / (double)(to - from));
        }

        public async Task<(string Provider, string Credential)> Current()
        {
            if (Tokens == null && _direct == null) await LogIn();
            return Tokens != null ? ("login", Tokens.Token) : (_login.Direct!, _direct!);
        }

        /// <summary>
        /// Replaces a credential that the server has rejected, and reports whether that was possible.
        /// </summary>
        public async Task<bool> Renew()
        {
            // A revoked refresh token is final. Logging in again would undo a logout, or end a newer login elsewhere.
            var expired = LifeOf(Tokens?.RefreshToken).Age > 1 && _login.Stored == null;
            if (Tokens?.RefreshToken is { } token && !expired)
                await Authenticate("session/refresh", Json.Object(("token", Json.Quote(token))));
            else if (expired || _direct != null && _login.Source != null) await LogIn();
            else return false;
            return true;
        }

        /// <summary>Renews the tokens halfway through their life, so that a reconnect need not wait for that.</summary>
        public Task KeepAlive()
        {
            if (_connection.Loop.Now < _renewAt) return Task.CompletedTask;
            RenewAfter(0.2); // in case this attempt fails
            return Renew();
        }

        /// <summary>Schedules the next renewal by elapsed time, because the device's clock may be wrong.</summary>
        private void RenewAfter(double fractionOfLife) =>
            _renewAt = _connection.Loop.Now + fractionOfLife * LifeOf(Tokens?.Token).Life;

        private async Task LogIn()
        {
            if (_login.Direct != null && _options is { ApiKey: null, Username: null, Create: null, Vars: null })
            {
                _direct = (await _login.Fields(_connection))[0].Value;
                return;
            }
            var create = _options.Create == false ? "false" : "true";
            var query = $"create={create}&username={Uri.EscapeDataString(_options.Username ?? "")}";
            await Authenticate($"{_login.PathOf("authenticate")}?{query}",
                await _login.Body(_connection, _options.Vars));
        }

        private async Task Authenticate(string path, string body)
        {
            var key = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{_options.ApiKey ?? "defaultkey"}:"));
            var reply = await Post($"account/{path}", $"Basic {key}", body, _options.Patience, default);
            if (reply["token"].Text is not { } token)
                throw new ThrongException(ErrorCode.Internal, "the server's reply has no token");
            Tokens = new(token, reply["refresh_token"].Text);
            RenewAfter(0.5);
            Created |= reply["created"].Text == "true";
            _connection.Client.Renewed(Tokens);
        }

        /// <summary>Calls the HTTP API as the player.</summary>
        public Task<Json> Call(string path, string body, CancellationToken cancel) => _connection.Loop.Run(async () =>
        {
            if (Tokens == null)
                throw new ThrongException(ErrorCode.FailedPrecondition,
                    "this call uses the HTTP API: connect with the ApiKey option");
            Task<Json> Attempt() => Post(path, $"Bearer {Tokens.Token}", body, _options.Timeout, cancel);
            try { return await Attempt(); }
            catch (ThrongException e) when (e.Code == ErrorCode.Unauthenticated) { if (!await Renew()) throw; }
            return await Attempt();
        });

        private async Task<Json> Post(string path, string authorization, string body, TimeSpan patience,
            CancellationToken cancel)
        {
            var address = _connection.Address;
            var scheme = address.Scheme is "tls" or "wss" ? "https" : "http";
            var url = $"{scheme}://{address.Authority}{address.AbsolutePath.TrimEnd('/')}/v2/{path}";
            if (_options.GameVersion is { } version)
                url += $"{(url.Contains('?') ? '&' : '?')}game_version={Uri.EscapeDataString(version)}";
            var handler = new HttpClientHandler { AllowAutoRedirect = false };
            if (_options.ValidateCertificate is { } validate)
                handler.ServerCertificateCustomValidationCallback = validate.Invoke;
            using var http =
                new HttpClient(handler) { Timeout = patience, MaxResponseContentBufferSize = ReplyBytesMax };
            using var request = new HttpRequestMessage(HttpMethod.Post, url);
            request.Content = new StringContent(body, Encoding.UTF8, "application/json");
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel, _connection.Closed);
            request.Headers.TryAddWithoutValidation("Authorization", authorization);
            try
            {
                using var response = await http.SendAsync(request, stop.Token);
                var (status, text) = ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
                var reply = Json.Parse(text);
                if (response.IsSuccessStatusCode && text.StartsWith('{')) return reply;
                var code = status == 401 ? ErrorCode.Unauthenticated : ErrorCode.Unavailable;
                var message = reply["message"].Text ?? $"HTTP {status}: {text[..Math.Min(text.Length, 200)]}";
                // Nakama's term for the API key is Throng's term for the backend's secret, which a game must not have.
                message = message.Replace("Server key invalid", "Options.ApiKey does not match the server's api_key");
                throw new ThrongException(int.TryParse(reply["code"].Text, out var n) ? (ErrorCode)n : code, message)
                {
                    RetryAfter = response.Headers.RetryAfter?.Delta ?? TimeSpan.Zero,
                    OutcomeUnknown = status >= 500,
                    Reason = reply["reason"].Text,
                };
            }
            catch (Exception e) when (e is not ThrongException)
            {
                if (cancel.IsCancellationRequested) throw new RequestCanceledException(true, cancel);
                _connection.Dialer.Unanswered(address);
                var message = $"the HTTP request failed: {e.GetBaseException().Message}";
                throw ThrongException.Unavailable(message, e).With(message, outcomeUnknown: true);
            }
        }
    }
}
