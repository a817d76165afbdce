#nullable enable
using System;
using System.Buffers.Binary;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>How far a link's handshake got.</summary>
    internal enum Stage { Opening, Probing, Opened, SentHello, Rejected, Welcomed }

    /// <summary>
    /// What a link does first. A probe counts as opened only once the node has answered a ping. A link for a move calls
    /// its connection only after Release.
    /// </summary>
    internal enum Purpose { Probe, Hello, Move }

    /// <summary>One socket, from its hello to its end.</summary>
    internal sealed class Link
    {
        /// <summary>
        /// The unsent bytes above which match data is dropped. It also limits a write, and reading ahead.
        /// </summary>
        public const int BacklogBytesMax = 256 << 10;
        private const int ReadBytes = 16 << 10;
        /// <summary>The frame id of the ping that follows a pause.</summary>
        private const uint WakePing = uint.MaxValue;
        private const uint TimedPing = WakePing - 1;
        private const uint DrainPing = WakePing - 2;
        private const double MeasureEvery = 2000;

        private readonly Connection _connection;
        private readonly Loop _loop;
        private readonly double _patience;
        private readonly CancellationTokenSource _stop = new();
        private readonly TaskCompletionSource<ThrongException> _ended =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly Reader _reader = new();
        private readonly Writer _ping = new(), _input = new();
        private readonly object _readLock = new(); // guards the next two fields
        private readonly Writer _arrived = new();
        private TaskCompletionSource<bool>? _room; // completes when the loop has taken what has arrived
        // This lock guards the next three fields, so that writes need not wait for the loop.
        private readonly object _writeLock = new();
        private Writer _pending = new(), _sending = new();
        private bool _writing;
        private ITransport? _transport;
        private bool _heard; // data has arrived since the last tick
        private double _received, _deadline; // when data last arrived, and when to give up unless more does
        private bool _playing, _waiting; // the player is in a real-time match; in a party or a search
        private double _ranAt, _measureAt;
        private double? _timedAt; // when the unanswered TimedPing was sent
        private int _ticks; // since the deadline was set
        private int _drains; // unanswered DrainPings
        private bool _keeps; // the frames after a move's welcome wait for Release

        public Link(Connection connection, Uri address, Purpose purpose)
        {
            _connection = connection;
            _loop = connection.Loop;
            _patience = connection.Options.Patience.TotalMilliseconds;
            _deadline = _loop.Now + _patience;
            _keeps = purpose == Purpose.Move;
            Address = address;
            Purpose = purpose;
        }

        public Uri Address { get; }
        public Purpose Purpose { get; }
        /// <summary>Called after the socket has opened, after data has been handled, and at the end.</summary>
        public Action? Changed { get; set; }
        public Welcome? Welcome { get; private set; }
        /// <summary>Set when the link has ended.</summary>
        public ThrongException? Reason { get; private set; }
        /// <summary>Completes with the reason.</summary>
        public Task<ThrongException> Completion => _ended.Task;
        public bool Drained => _drains == 0;
        public Stage Stage { get; private set; }
        /// <summary>Set when the server has said goodbye. It still answers requests, but reads no more.</summary>
        public ThrongException? Goodbye { get; private set; }
        /// <summary>True while requests can be sent.</summary>
        public bool Open => Stage == Stage.Welcomed && !Ended && Goodbye == null;
        public bool Congested => _pending.Length > BacklogBytesMax;
        /// <summary>True from a long pause in a match until the server has answered a ping.</summary>
        public bool Stale { get; private set; }
        /// <summary>The silence before a ping, and its time limit. In a match, other players are waiting.</summary>
        private double SilenceMax => _playing ? Math.Max(_patience / 5, Math.Min(_patience, 2000)) : _patience;
        private bool Ended => _stop.IsCancellationRequested;
        private bool Keeping => _keeps && Welcome != null;

        public void Start() => _ = Serve();

        private void Probe()
        {
            Stage = Stage.Probing;
            Send(_ping.Begin(Frames.Ping, 0, 0).Array(0).End());
        }

        private void Opened()
        {
            Stage = Stage.Opened;
            _deadline = double.MaxValue;
        }

        public void Greet(byte[] hello)
        {
            Stage = Stage.SentHello;
            _deadline = _loop.Now + _patience;
            _ticks = 0;
            Send(hello);
        }

        /// <summary>Sends a ping, whose reply shows that the server has read all earlier frames.</summary>
        public void Drain()
        {
            _drains++;
            SendPing(DrainPing);
        }

        /// <summary>Continues the state of the link from which the session has moved.</summary>
        public void Inherit(Link old)
        {
            _playing = old._playing;
            _waiting = old._waiting;
            Stale = old.Stale;
            _ranAt = _loop.Now;
        }

        /// <summary>Handles the frames that have followed a move's welcome.</summary>
        public void Release()
        {
            _keeps = false;
            Consume();
        }

        private async Task Serve()
        {
            try
            {
                var transport = _transport = await Transports.Dial(Address, _connection.Options, _stop.Token);
                _stop.Token.Register(transport.Dispose);
                if (Ended) return;
                if (Purpose == Purpose.Probe) Probe();
                else Opened();
                Changed?.Invoke();
                try { await Task.Run(() => ReadAhead(transport)); }
                finally { Consume(); } // the last frame may say why the connection has ended
                End(ThrongException.Unavailable("the connection was closed"));
            }
            catch (ThrongException e) { End(e); }
            catch (Exception e) { End(ThrongException.Unavailable(e.GetBaseException().Message, e)); }
        }

        /// <summary>Reads outside the loop, where each read would have to wait for the game's next frame.</summary>
        private async Task ReadAhead(ITransport transport)
        {
            var chunk = new byte[ReadBytes];
            for (int count; (count = await transport.Read(chunk).ConfigureAwait(false)) > 0 && !Ended;)
            {
                TaskCompletionSource<bool>? room = null;
                lock (_readLock)
                {
                    if (_arrived.Length == 0) _loop.Post(static link => ((Link)link!).Consume(), this);
                    if (_arrived.Raw(chunk.AsSpan(0, count)).Length > BacklogBytesMax)
                        room = _room = new(TaskCreationOptions.RunContinuationsAsynchronously);
                }
                if (room != null) await room.Task.ConfigureAwait(false);
            }
        }

        /// <summary>Handles the whole frames that have arrived.</summary>
        private void Consume()
        {
            if (Keeping && !Ended) return; // ReadAhead stops at its limit
            lock (_readLock)
            {
                if (_arrived.Length >= 1024 && Open) Heard(); // it may be part of a large frame
                _input.Raw(_arrived.Written);
                _arrived.Length = 0;
                _room?.TrySetResult(true);
            }
            NotePause();
            var at = 0;
            try
            {
                while (_input.Length - at >= 4 && !Ended && !Keeping)
                {
                    var length = BinaryPrimitives.ReadUInt32BigEndian(_input.Written[at..]);
                    if (length is <= Frames.HeaderBytes - 4 or > Frames.BytesMax)
                        throw new ThrongException(ErrorCode.Internal,
                            $"the server sent a frame with the wrong length {length}");
                    if (_input.Length - at - 4 < length) break;
                    var r = _reader.Reset(_input.Buffer, at + 4, at += 4 + (int)length);
                    Dispatch((int)r.Fixed(2), (int)r.Fixed(2), (uint)r.Fixed(4), r);
                }
            }
            catch (Exception e) { End(ThrongException.Of(e)); }
            if (at > 0) _input.Written[at..].CopyTo(_input.Buffer);
            _input.Length -= at;
            Changed?.Invoke();
        }

        private void Dispatch(int kind, int flags, uint id, Reader body)
        {
            if (kind == Frames.Goodbye) (Goodbye, _deadline) = (Frames.ReadGoodbye(body), _loop.Now + _patience);
            if (Stage == Stage.Welcomed)
            {
                if (Goodbye == null) Heard();
                if (kind == Frames.Ping && (flags & Frames.Reply) == 0) Ping(SilenceMax);
                else if (kind == Frames.Ping && id == DrainPing) _drains--;
                else if (kind == Frames.Ping && id == TimedPing && _timedAt is { } sent)
                    (_connection.RoundTrip, _timedAt) = (Stale ? _connection.RoundTrip : _loop.Now - sent, null);
                else if (kind == Frames.Ping && id == WakePing && Stale)
                {
                    Stale = false;
                    _connection.Frame(Frames.Missed, 0, 0, body);
                }
                else _connection.Frame(kind, flags, id, body);
            }
            else if (Stage == Stage.Probing && kind == Frames.Ping && flags == Frames.Reply) Opened();
            else if (kind == Frames.Goodbye || (kind == Frames.Hello && Stage == Stage.SentHello))
            {
                Stage = Stage.Rejected;
                if (Goodbye != null || (flags & Frames.Error) != 0) throw Goodbye ?? Frames.ReadError(body);
                Welcome = new Welcome(body);
                Stage = Stage.Welcomed;
                Heard();
                if (!_keeps) _connection.Welcomed(this, Welcome);
            }
        }

        private void Heard() => (_heard, _deadline) = (true, double.MaxValue);

        public void Send(ReadOnlySpan<byte> frame)
        {
            lock (_writeLock)
            {
                _pending.Raw(frame);
                if (_writing) return;
                _writing = true;
            }
            _ = WritePending();
        }

        private async Task WritePending()
        {
            try
            {
                for (; ; )
                {
                    lock (_writeLock)
                    {
                        if (!(_writing = _pending.Length > 0)) return;
                        (_sending, _pending) = (_pending, _sending);
                        _pending.Length = 0;
                    }
                    for (var at = 0; at < _sending.Length; at += BacklogBytesMax)
                    {
                        var part = _sending.Buffer.AsMemory(at, Math.Min(_sending.Length - at, BacklogBytesMax));
                        await _transport!.Write(part).ConfigureAwait(false);
                    }
                }
            }
            // The read fails too, but only after it has returned the goodbye that may explain why.
            catch (Exception) { }
        }

        /// <summary>Sends a ping, and gives up if nothing arrives in time.</summary>
        public void Ping(double patience)
        {
            if (!Open) return;
            var id = Stale ? WakePing : _timedAt == null ? TimedPing : 0;
            if (id == TimedPing) _timedAt = _loop.Now;
            _measureAt = _loop.Now + MeasureEvery;
            SendPing(id);
            if (_deadline == double.MaxValue) _ticks = 0;
            _deadline = Math.Min(_deadline, _loop.Now + patience);
        }

        private void SendPing(uint id)
        {
            // Ask the server to watch the connection closely while other players depend on this one.
            var seconds = _playing || _waiting ? (long)Math.Ceiling(SilenceMax / 1000) : 0;
            Send(_ping.Begin(Frames.Ping, 0, id).Array(1).Number(seconds).End());
        }

        /// <summary>Keeps the round-trip time current.</summary>
        public void Measure()
        {
            if (_loop.Now > _measureAt) Ping(2 * SilenceMax);
        }

        /// <summary>Detects a dead connection. Call it several times a second.</summary>
        public void Tick(bool playing, bool waiting)
        {
            NotePause();
            if (Open && (playing, waiting) != (_playing, _waiting))
            {
                (_playing, _waiting) = (playing, waiting);
                Ping(SilenceMax);
            }
            if (_heard) (_received, _heard) = (_loop.Now, false);
            // After a pause, a timer can fire before waiting data is read. So one late tick proves nothing.
            if (++_ticks > 1 && _loop.Now > _deadline) End(ThrongException.Unavailable("the server does not answer"));
            // An earlier ping with a longer limit must not delay the detection.
            else if (_loop.Now - _received >= SilenceMax && _deadline > _loop.Now + SilenceMax) Ping(SilenceMax);
        }

        private void NotePause()
        {
            var idle = _loop.Now - _ranAt;
            _ranAt += idle;
            // After this long, the server has reported the player as away, so the handler knows that data was lost.
            if (!_playing || idle < 2 * (SilenceMax + 1000)) return;
            Stale = true;
            Ping(SilenceMax);
        }

        public void End(ThrongException reason)
        {
            if (Reason != null) return;
            Reason = Goodbye ?? reason;
            _ended.SetResult(Reason);
            _stop.Cancel();
            lock (_readLock) _room?.TrySetResult(true); // ReadAhead may be waiting for Release
            Changed?.Invoke();
        }
    }
}
