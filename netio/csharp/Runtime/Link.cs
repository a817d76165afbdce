#nullable enable
using System;
using System.Buffers.Binary;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>How far a link's handshake got.</summary>
    internal enum Stage { Opening, SentHello, Rejected, Welcomed }

    /// <summary>One socket, from its hello to its end.</summary>
    internal sealed class Link
    {
        /// <summary>The unsent bytes above which match data is dropped. It is also the size of the largest write.</summary>
        private const int BacklogBytesMax = 256 << 10;
        private const int ReadBytes = 16 << 10;

        private readonly Connection _connection;
        private readonly Loop _loop;
        private readonly double _patience;
        private readonly CancellationTokenSource _stop = new();
        private readonly TaskCompletionSource<ThrongException> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly Reader _reader = new();
        private readonly Writer _ping = new();
        private readonly object _writeLock = new(); // guards the next three fields, so that writes need not wait for the loop
        private Writer _pending = new(), _sending = new();
        private bool _writing;
        private ITransport? _transport;
        private bool _heard; // data has arrived since the last tick
        private double _received, _deadline; // when data last arrived, and when to give up unless more does
        private int _ticks; // since the deadline was set

        public Link(Connection connection, double patience) =>
            (_connection, _loop, _patience, _deadline) = (connection, connection.Loop, patience, connection.Loop.Now + patience);

        public Stage Stage { get; private set; }
        /// <summary>Set when the server has said goodbye. It still answers requests, but reads no more.</summary>
        public ThrongException? Goodbye { get; private set; }
        /// <summary>True while requests can be sent.</summary>
        public bool Open => Stage == Stage.Welcomed && !Ended && Goodbye == null;
        public bool Congested => _pending.Length > BacklogBytesMax;
        private bool Ended => _stop.IsCancellationRequested;

        /// <summary>Connects, and returns the reason when the link has ended.</summary>
        public Task<ThrongException> Run(Uri address, Options options, byte[] hello)
        {
            _ = Serve(address, options, hello);
            return _ended.Task;
        }

        private async Task Serve(Uri address, Options options, byte[] hello)
        {
            try
            {
                using var transport = _transport = await (address.Scheme is "ws" or "wss"
                    ? WebSocketTransport.Dial(address, options.ValidateCertificate, _stop.Token)
                    : TcpTransport.Dial(address, options.ValidateCertificate, _stop.Token));
                Stage = Stage.SentHello;
                Send(hello);
                var buffer = new byte[ReadBytes];
                for (int filled = 0, reads = 1; !Ended; reads++)
                {
                    var count = await transport.Read(buffer.AsMemory(filled));
                    if (count == 0) throw ThrongException.Unavailable("the connection was closed");
                    if (count >= 1024 && Open) Heard(); // part of a large frame
                    filled = Consume(buffer, filled + count);
                    if (filled == buffer.Length) Array.Resize(ref buffer, 2 * filled);
                    else if (filled == 0 && buffer.Length > BacklogBytesMax) buffer = new byte[ReadBytes];
                    if (reads % 16 == 0) await Task.Yield(); // reads that never wait would keep the game's thread
                }
            }
            catch (Exception e) { End(e as ThrongException ?? ThrongException.Unavailable(e.GetBaseException().Message, e)); }
        }

        /// <summary>Handles the whole frames in the buffer, moves the rest to its start, and returns the rest's length.</summary>
        private int Consume(byte[] buffer, int filled)
        {
            var at = 0;
            while (filled - at >= 4 && !Ended)
            {
                var length = BinaryPrimitives.ReadUInt32BigEndian(buffer.AsSpan(at));
                if (length is <= Frames.HeaderBytes - 4 or > Frames.BytesMax)
                    throw new ThrongException(ErrorCode.Internal, $"the server sent a frame with the wrong length {length}");
                if (filled - at - 4 < length) break;
                var r = _reader.Reset(buffer, at + 4, at += 4 + (int)length);
                Dispatch((int)r.Fixed(2), (int)r.Fixed(2), (uint)r.Fixed(4), r);
            }
            buffer.AsSpan(at, filled - at).CopyTo(buffer);
            return filled - at;
        }

        private void Dispatch(int kind, int flags, uint id, Reader body)
        {
            if (kind == Frames.Goodbye) (Goodbye, _deadline) = (Frames.ReadGoodbye(body), _loop.Now + _patience);
            if (Stage == Stage.Welcomed)
            {
                if (Goodbye == null) Heard();
                if (kind == Frames.Ping && (flags & Frames.Reply) == 0) Ping(_patience);
                else _connection.Frame(kind, flags, id, body);
            }
            else if (kind is Frames.Hello or Frames.Goodbye)
            {
                Stage = Stage.Rejected;
                if (Goodbye != null || (flags & Frames.Error) != 0) throw Goodbye ?? Frames.ReadError(body);
                var welcome = new Welcome(body);
                Stage = Stage.Welcomed;
                Heard();
                _connection.Welcomed(this, welcome);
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
                        await _transport!.Write(_sending.Buffer.AsMemory(at, Math.Min(_sending.Length - at, BacklogBytesMax))).ConfigureAwait(false);
                }
            }
            // The read fails too, but only after it has returned the goodbye that may explain why.
            catch (Exception) { }
        }

        /// <summary>Sends a ping, and gives up if nothing arrives in time.</summary>
        public void Ping(double patience)
        {
            if (!Open) return;
            Send(_ping.Begin(Frames.Ping, 0, 0).Array(0).End());
            if (_deadline == double.MaxValue) _ticks = 0;
            _deadline = Math.Min(_deadline, _loop.Now + patience);
        }

        /// <summary>Detects a dead connection. Call it about once a second.</summary>
        public void Tick()
        {
            if (_heard) (_received, _heard) = (_loop.Now, false);
            // After a pause, a timer can fire before waiting data is read. So one late tick proves nothing.
            if (++_ticks > 1 && _loop.Now > _deadline) End(ThrongException.Unavailable("the server does not answer"));
            else if (_deadline == double.MaxValue && _loop.Now - _received >= _patience) Ping(_patience);
        }

        public void End(ThrongException reason)
        {
            if (_ended.TrySetResult(Goodbye ?? reason)) _stop.Cancel();
        }
    }
}
