#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>
    /// Finds a node that answers. Attempts race only until a node answers a ping. The winner alone gets the credential,
    /// so a race has no effect on the server. In one round, each address may fail once. See "Choosing a node" in
    /// docs/protocol.md.
    /// </summary>
    internal sealed class Dialer
    {
        /// <summary>
        /// How long an attempt may be silent before the next one starts beside it. In a match, it is half of that.
        /// </summary>
        private const double Stagger = 1000;
        /// <summary>Limits the attempts at a single address, which may be a load balancer.</summary>
        private const int SingleAttemptsMax = 3;
        private const string Hint =
            " (is the server running, is this its client port, and is tls:// or wss:// used only if it has TLS?)";

        private readonly Connection _connection;
        private readonly List<Uri> _addresses = new(); // in the order of dialling
        private readonly List<(Link Link, ThrongException Error)> _failures = new(); // in this round
        private readonly List<Link> _attempts = new();
        private readonly Alarm _alarm = new();
        private Uri? _current; // of the node in use, if that is in the list

        public Dialer(Connection connection, string list)
        {
            _connection = connection;
            // Every copy of a game has the same list, so it is shuffled.
            foreach (var address in list.Split(',').Select(text => ParseAddress(text.Trim())).Distinct())
                _addresses.Insert(connection.Loop.Pick(_addresses.Count + 1), address);
            First = _addresses[0];
        }

        public int Count => _addresses.Count;
        /// <summary>The address for HTTP calls. The game may read it outside the loop.</summary>
        public Uri First { get; private set; }

        /// <summary>Reports whether every other node would give the same error.</summary>
        public static bool IsFinal(ThrongException error) => !error.Transient || error.Reason == Reasons.GameClosed;

        private static Uri ParseAddress(string text)
        {
            var full = text.Split("://")[0] is "http" or "https" ? $"ws{text[4..]}" : text;
            if (Uri.TryCreate(full.Contains("://") ? full : $"tcp://{full}", UriKind.Absolute, out var uri) &&
                uri is { Scheme: "tcp" or "tls" or "ws" or "wss", Port: > 0 }) return uri;
            throw ThrongException.Invalid($"\"{text}\" is not a server's address, such as \"tcp://127.0.0.1:7400\"");
        }

        /// <summary>Returns a link that awaits its hello. Throws once all addresses have failed.</summary>
        public async Task<Link> Next(bool playing)
        {
            var untried = _addresses.Except(_failures.Select(failure => failure.Link.Address));
            var queue = new Queue<Uri>(Count == 1 ? Enumerable.Repeat(First, SingleAttemptsMax) : untried);
            try
            {
                for (var due = 0.0; ;)
                {
                    _connection.Closed.ThrowIfCancellationRequested();
                    if (_attempts.Find(link => link is { Stage: Stage.Opened, Reason: null }) is { } winner)
                        return Choose(winner);
                    if (DropFailed()) due = 0;
                    if (_failures.Count == Count) throw Failure();
                    var wait = queue.Count > 0 ? due - _connection.Loop.Now : Stagger;
                    if (wait > 0)
                    {
                        await _alarm.Wait(wait);
                        continue;
                    }
                    Start(queue.Dequeue(), Purpose.Probe);
                    due = _connection.Loop.Now + (playing ? Stagger / 2 : Stagger);
                }
            }
            finally { Abandon(); }
        }

        /// <summary>Closes all attempts.</summary>
        public void Abandon()
        {
            foreach (var link in _attempts) link.End(ThrongException.Unavailable("the attempt was abandoned"));
            _attempts.Clear();
        }

        /// <summary>Notes that a link's node has not let the client in.</summary>
        public void Fail(Link link, ThrongException error)
        {
            _failures.Add((link, error));
            PutLast(link.Address);
        }

        /// <summary>Ends a round. The node that was in use has failed, so the next round tries it last.</summary>
        public void EndRound()
        {
            if (_current != null) PutLast(_current);
            _current = null;
            _failures.Clear();
        }

        /// <summary>Notes that the session has moved to a node's public URL, which may not be in the list.</summary>
        public void Moved(Uri url)
        {
            var onHost = _addresses.FindAll(address => address.Host == url.Host && address.Port == url.Port);
            _current = onHost.Find(a => a.AbsolutePath == url.AbsolutePath) ?? onHost.Find(a => a.AbsolutePath == "/");
            if (_current == null) return;
            _addresses.Remove(_current);
            _addresses.Insert(0, _current);
            First = _current;
        }

        /// <summary>
        /// Notes an HTTP call without an answer. After a move, nothing else would notice that its node has failed.
        /// </summary>
        public void Unanswered(Uri address)
        {
            if (address != _current) PutLast(address);
        }

        /// <summary>Enforces the attempts' time limits.</summary>
        public void Tick()
        {
            foreach (var link in _attempts) link.Tick(playing: false, waiting: false);
        }

        private void Start(Uri address, Purpose purpose)
        {
            var link = new Link(_connection, address, purpose) { Changed = _alarm.Ring };
            _attempts.Add(link);
            link.Start();
        }

        /// <summary>Removes the attempts that have ended, and reports whether the next address is due.</summary>
        private bool DropFailed()
        {
            var before = _failures.Count;
            foreach (var link in _attempts.FindAll(link => link.Reason != null))
            {
                var error = link.Reason!;
                _attempts.Remove(link);
                // A node of 0.7.0 refuses the ping, so it is running too.
                if (error.Goodbye == Frames.HelloExpected && link.Purpose == Purpose.Probe)
                    Start(link.Address, Purpose.Hello);
                else if (IsFinal(error)) throw error;
                else if (Count > 1 || _attempts.Count == 0) Fail(link, error);
            }
            return _failures.Count > before;
        }

        private Link Choose(Link winner)
        {
            _attempts.Remove(winner);
            while (First != winner.Address) PutLast(First);
            _current = First;
            winner.Changed = null;
            return winner;
        }

        private ThrongException Failure()
        {
            var all = _failures.Select(failure => $"{failure.Link.Address.Authority}: {failure.Error.Message}");
            var (link, last) = _failures[^1];
            var hint = link.Stage == Stage.Rejected ? "" : Hint;
            return last.With($"cannot connect to {string.Join("; ", all)}{hint}", false);
        }

        private void PutLast(Uri address)
        {
            _addresses.Remove(address);
            _addresses.Add(address);
            First = _addresses[0];
        }
    }
}
