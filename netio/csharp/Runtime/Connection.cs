#nullable enable
using System;
using System.Linq;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>While a client is reconnecting, requests wait. Closed is final.</summary>
    public enum ConnectionState { Connected, Reconnecting, Closed }

    /// <summary>Keeps a session connected to one of a cluster's nodes.</summary>
    internal sealed class Connection
    {
        private const double BackoffMin = 100, BackoffMax = 5000, WakePatience = 3000;
        /// <summary>A connection that lasts this long resets the backoff.</summary>
        private const double StableAfter = 2000;
        private const int LateHellosMax = 8;
        /// <summary>
        /// After a login that took longer, the client dials again, because a node waits only briefly for hello.
        /// </summary>
        private const double LoginTimeMax = 3000;

        private readonly double _patience;
        private readonly byte[] _nonce = new byte[16];
        private readonly CancellationTokenSource _closed = new();
        private readonly Alarm _backoff = new();
        private Link? _link;
        private Move? _move; // the latest attempt
        private byte[]? _resume, _lateResume;
        private int _lateHellos;
        private double _welcomedAt;

        public Connection(string addresses, Login login, Options options)
        {
            // The server keeps the result of a write for twice the longest timeout.
            if (options.Timeout <= TimeSpan.Zero || options.Timeout.TotalMinutes > 5)
                throw ThrongException.Invalid("Timeout must be positive and at most five minutes");
            if (options.Patience <= TimeSpan.Zero) throw ThrongException.Invalid("Patience must be positive");
            Options = options;
            _patience = options.Patience.TotalMilliseconds;
            RandomNumberGenerator.Fill(_nonce);
            Loop = new Loop(options.Context ?? SynchronizationContext.Current);
            Dialer = new Dialer(this, addresses);
            Requests = new Requests(Loop, options.Timeout.TotalMilliseconds);
            Credentials = new Credentials(this, login, options);
            _resume = (Saved = SavedSession.Decode(options.SessionStore?.Load()))?.Resume;
        }

        /// <summary>The session of the earlier run.</summary>
        public SavedSession? Saved { get; }
        /// <summary>True while the frames that arrived during a long pause are being read.</summary>
        public bool Stale => _link is { Stale: true };
        public double RoundTrip { get; set; }

        public void Measure() => _link?.Measure();
        public Options Options { get; }
        public Loop Loop { get; }
        public Dialer Dialer { get; }
        public Requests Requests { get; }
        public Credentials Credentials { get; }
        public Client Client { get; set; } = null!;
        public ConnectionState State { get; private set; } = ConnectionState.Reconnecting;
        /// <summary>The latest welcome.</summary>
        public Welcome? Welcome { get; private set; }
        public Uri Address => Dialer.First;
        public CancellationToken Closed => _closed.Token;
        private bool Playing => Client.Streams.Values.Any(static stream => stream is Match);

        /// <summary>
        /// Connects, and reconnects until the connection is closed. At first it tries each address only once.
        /// </summary>
        public async Task Run()
        {
            _ = Watch();
            for (var attempts = 0; State != ConnectionState.Closed; attempts++)
            {
                ThrongException error;
                try { error = await Round(); }
                catch (Exception e) { error = ErrorOf(e); }
                if (State != ConnectionState.Connected) attempts += Dialer.Count - 1;
                else if (Loop.Now - _welcomedAt > StableAfter) attempts = 0;
                Dialer.EndRound();
                Requests.Detach();
                if (Welcome != null && (error.Transient || ReplacedByLateHello(error))) await Pause(error, attempts);
                else Close(error);
            }
        }

        private static ThrongException ErrorOf(Exception e) =>
            e as ThrongException ?? new(ErrorCode.Internal, e.Message, e);

        /// <summary>Fails all requests with the reason.</summary>
        public void Close(ThrongException reason)
        {
            if (State == ConnectionState.Closed) return;
            State = ConnectionState.Closed;
            _closed.Cancel();
            Requests.Close(reason);
            _move?.Abandon();
            Dialer.Abandon();
            _link?.End(reason);
            _backoff.Ring();
            Client.Changed(State, reason);
        }

        /// <summary>Checks the connection now, or ends the wait for the next attempt.</summary>
        public void Wake()
        {
            if (State == ConnectionState.Connected) _link?.Ping(Math.Min(WakePatience, _patience));
            else _backoff.Ring();
        }

        private async Task Watch()
        {
            while (State != ConnectionState.Closed)
            {
                await Task.Delay((int)Math.Clamp(_patience / 4, 1, 250));
                _link?.Tick(Playing,
                    Client.Searches.Tickets.Length > 0 || Client.Streams.Values.Any(static stream => stream is Party));
                _move?.Tick();
                Dialer.Tick();
                Client.Departures.Tick();
                foreach (var stream in Client.Streams.Values) stream.Tick();
                Requests.Flush();
                if (State == ConnectionState.Connected) _ = Client.Background(Credentials.KeepAlive());
            }
        }

        private Task<bool> Pause(ThrongException error, int attempts)
        {
            if (State == ConnectionState.Connected) Client.Changed(State = ConnectionState.Reconnecting, error);
            var closed = error.Reason == Reasons.GameClosed;
            if (closed) Client.Refused(error.Message);
            // A node's delay concerns only that node, so it applies once no untried address is left.
            var asked = closed || attempts + 1 >= Dialer.Count ? error.RetryAfter.TotalMilliseconds : 0;
            var backoff = Math.Min(BackoffMin * Math.Pow(2, attempts / Dialer.Count), BackoffMax);
            return _backoff.Wait(asked + Loop.Jitter(backoff));
        }

        /// <summary>
        /// Runs one connection to the first node that lets the client in, and returns the reason for its end.
        /// </summary>
        private async Task<ThrongException> Round()
        {
            for (var renewed = false; ;)
            {
                var link = _link = await Dialer.Next(Playing);
                try
                {
                    var began = Loop.Now;
                    var (provider, credential) = await Credentials.Current();
                    if (Loop.Now - began > LoginTimeMax) continue;
                    var error = await Greet(link, provider, credential);
                    if (link.Stage == Stage.Welcomed) return error;
                    var rejected = error.Code == ErrorCode.Unauthenticated && link.Stage == Stage.Rejected;
                    if (!rejected || renewed || !await Credentials.Renew()) throw error;
                    renewed = true;
                }
                catch (Exception e) when (!Dialer.IsFinal(ErrorOf(e))) { Dialer.Fail(link, ErrorOf(e)); }
                finally { link.End(ThrongException.Unavailable("the link was not used")); }
            }
        }

        /// <summary>Sends the hello, and returns the reason for the connection's end.</summary>
        private async Task<ThrongException> Greet(Link link, string provider, string credential)
        {
            Closed.ThrowIfCancellationRequested();
            if (link.Reason != null) return link.Reason;
            var resume = _resume;
            var moving = Move.IsPossible(link.Address, Options) ? Moving.IfOffered : Moving.Never;
            link.Greet(Frames.HelloFrame(provider, credential, _nonce, resume, Welcome != null, Options.GameVersion,
                moving, Client.Departures.Rejoins));
            var error = await EndOf(link);
            if (link.Stage == Stage.SentHello && resume != null) ExpectLateHello(resume);
            return error;
        }

        /// <summary>Waits for the end of a link, and of the links to which the session moves from it.</summary>
        private async Task<ThrongException> EndOf(Link link)
        {
            for (; ; link = _link!)
            {
                var error = await link.Completion;
                if (_move != null) await _move.Over;
                if (_link == link) return error;
            }
        }

        private void Follow(Reader offer, Link old)
        {
            var busy = _move is { IsOver: false } || Requests.Held();
            offer.Array(1);
            var target = Move.Target(old.Address, offer.String());
            if (busy || !old.Open || target == null || !Move.IsPossible(Address, Options)) return;
            var hello = Frames.HelloFrame("", "", _nonce, _resume, reconnects: true, Options.GameVersion, Moving.Now);
            var next = new Link(this, target, Purpose.Move);
            _move = new Move(this, old, next, hello);
            next.Start();
        }

        /// <summary>Continues the session on a link, whose frames follow.</summary>
        public void Moved(Link link, Welcome welcome)
        {
            _link = link;
            Dialer.Moved(link.Address);
            Requests.Attach(link, welcome);
            link.Ping(_patience); // tells the new node how closely to watch this client
            Requests.Resume();
            Client.Moved();
        }

        /// <summary>Notes that the hello of a failed move may have taken the session, or may still do so.</summary>
        public void MayHaveMoved() => ExpectLateHello(_resume!);

        private void ExpectLateHello(byte[] resume)
        {
            _lateHellos = Math.Min(_lateHellos + 1, LateHellosMax);
            _lateResume = resume;
        }

        /// <summary>
        /// A slow node can process a hello after the client has given up on it, which takes the session from the live
        /// connection. The client takes it back once for each such hello, so two clients cannot take it in turn
        /// forever.
        /// </summary>
        private bool ReplacedByLateHello(ThrongException error)
        {
            if (error.Goodbye != Frames.SessionReplaced || _lateHellos == 0) return false;
            (_lateHellos, _resume) = (_lateHellos - 1, _lateResume);
            return true;
        }

        public void Welcomed(Link link, Welcome welcome)
        {
            if (welcome.User != (Welcome ?? welcome).User)
                throw new ThrongException(ErrorCode.PermissionDenied, "the new credential belongs to another player");
            (Welcome, _welcomedAt, _resume, State) = (welcome, Loop.Now, welcome.Resume, ConnectionState.Connected);
            Requests.Attach(link, welcome);
            link.Ping(_patience); // confirms that the new resume token has arrived
            Client.Connected(welcome);
            Requests.Flush();
        }

        public void Frame(int kind, int flags, uint id, Reader body)
        {
            var isPush = (flags & Frames.Reply) == 0;
            if (isPush && kind == Frames.Move) Follow(body, _link!);
            else if (isPush) Client.Receive(kind, body);
            else if (Requests.Answer(kind, flags, id, body) is { } error) Client.ReportError(error);
            if (_link!.Goodbye != null && Requests.InFlight == 0) _link.End(_link.Goodbye);
        }
    }
}
