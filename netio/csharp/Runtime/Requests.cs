#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>Decides how a request is sent, and whether it is resent when its reply is lost.</summary>
    internal enum Mode
    {
        Read,
        Numbered, // a write with a request id, which the server applies once
        Unnumbered, // an idempotent write, whose request id is zero
        Repeatable, // has an effect that is safe to repeat
        Once, // has an effect that a retry would repeat, so it is not resent
    }

    /// <summary>
    /// Sends the game's requests, or the SDK's own, which are not limited and wait neither for lanes nor for streams.
    /// </summary>
    internal sealed class Sender
    {
        private readonly Requests _requests;
        private readonly bool _own;

        public Sender(Requests requests, bool own) => (_requests, _own) = (requests, own);

        /// <summary>Sends a request. Requests in the same lane are applied in the order of the calls.</summary>
        public Task<T> Send<T>(string name, int kind, Mode mode, Action<Writer> write, Func<Reader, T> read,
            object? lane, CancellationToken cancel)
        {
            var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
            var call =
                new Call { Name = name, Kind = kind, Mode = mode, Lane = lane, Own = _own, Fail = result.SetException };
            call.Succeed = r => result.SetResult(read(r));
            try
            {
                write(call.Body);
                _requests.Add(call, cancel);
            }
            catch (Exception e) { result.TrySetException(e); }
            return result.Task;
        }
    }

    internal sealed class Call
    {
        public readonly Writer Body = new();
        public string Name = "";
        public int Kind, Retries;
        public Mode Mode;
        public object? Lane;
        public bool Own;
        public Action<Reader> Succeed = null!;
        public Action<Exception>? Fail; // null once the caller has its result
        public CancellationTokenRegistration Cancellation;
        public double Deadline, NotBefore;
        public bool Admitted; // has a place in its window, which it keeps while it waits for a retry
        public long Seq;
        public uint Id; // the frame id while a reply is awaited, or 0
        public bool MaybeDone; // an earlier attempt may have taken effect
        public ThrongException? LastError;

        public bool Uncertain => Mode != Mode.Read && (MaybeDone || Id != 0);
    }

    /// <summary>
    /// Queues requests, sends them within the server's limits, and retries them until they are answered or time out.
    /// </summary>
    internal sealed class Requests
    {
        /// <summary>Limits on the game's unanswered requests, which pile up while the client is offline.</summary>
        private const int CallsMax = 4096, CallsBytesMax = 16 << 20;
        /// <summary>
        /// The widest range of write numbers that the server accepts, and the most bytes that they add to a body.
        /// </summary>
        private const int WindowMax = 64, IdBytes = 20;

        private readonly Loop _loop;
        private readonly List<Call> _calls = new(); // in the order of the calls
        private readonly List<Call> _writes = new(); // the admitted numbered writes, by seq
        private readonly Dictionary<uint, Call> _sent = new();
        private readonly HashSet<object> _lanes = new();
        private readonly Writer _frame = new();
        private readonly Reader _body = new();
        private long _others, _bytes, _lastSeq; // _others counts the admitted calls that are not numbered
        private uint _lastId;
        private double _throttledUntil;
        private Link? _link;
        private Writer? _paused; // during a move, the match data that waits
        private Welcome _limits = null!;
        private ThrongException? _closed;

        public Requests(Loop loop, double timeout) => (_loop, Timeout) = (loop, timeout);

        /// <summary>
        /// Returns true while the game's requests must wait, because streams are being entered again.
        /// </summary>
        public Func<bool> Held { get; set; } = () => false;
        /// <summary>The milliseconds for which a request is retried.</summary>
        public double Timeout { get; }
        public long FrameBytesMax => _limits.FrameBytesMax;
        public int InFlight => _sent.Count;
        /// <summary>True if a write is unanswered.</summary>
        public bool Writing => _calls.Any(call => call.Mode != Mode.Read && call.Fail != null);
        private long Low => _writes.Count > 0 ? _writes[0].Seq : _lastSeq + 1;

        public void Add(Call call, CancellationToken cancel)
        {
            using var scope = _loop.Enter();
            if (cancel.IsCancellationRequested) throw new RequestCanceledException(false, cancel);
            if (_closed != null) throw _closed.With(_closed.Message, false);
            CheckSize(call.Name, Frames.HeaderBytes + IdBytes + call.Body.Length);
            if (!call.Own && (_calls.Count >= CallsMax || _bytes + call.Body.Length > CallsBytesMax))
                throw new ThrongException(ErrorCode.ResourceExhausted, "too many requests are waiting for the server")
                { RetryAfter = TimeSpan.FromSeconds(1) };
            call.Deadline = _loop.Now + Timeout;
            _calls.Add(call);
            _bytes += call.Body.Length;
            call.Cancellation = _loop.OnCancel(() =>
            {
                Finish(call, new RequestCanceledException(call.Uncertain, cancel));
                Flush();
            }, cancel);
            Flush();
        }

        /// <summary>
        /// Sends match data without a reply and without allocating. Returns false if it was dropped instead.
        /// </summary>
        public bool Post(StreamId stream, long opCode, ReadOnlySpan<byte> data, IReadOnlyList<ulong> to)
        {
            _frame.Begin(Frames.MatchSend, Frames.NoReply, 0).Array(5).Stream(stream).Number(opCode).Bytes(data);
            CheckSize("match.send", _frame.List(to, static (w, session) => w.Session(session)).Bool(true).Length);
            if (_throttledUntil > 0 && _loop.Now < _throttledUntil) return false;
            _throttledUntil = 0;
            if (_paused != null)
            {
                if (_paused.Length > Link.BacklogBytesMax) return false;
                _paused.Raw(_frame.End());
                return true;
            }
            if (_link is not { Open: true, Congested: false }) return false;
            _link.Send(_frame.End());
            return true;
        }

        /// <summary>Queues everything until Resume, even match data.</summary>
        public void Pause() => _paused = new Writer();

        /// <summary>Sends the queue. Match data goes first, so that a request to leave does not overtake it.</summary>
        public void Resume()
        {
            if (_paused is { Length: > 0 } && _link is { Open: true }) _link.Send(_paused.Written);
            _paused = null;
            Flush();
        }

        private void CheckSize(string name, int bytes)
        {
            if (bytes > _limits.FrameBytesMax)
                throw ThrongException.Invalid(
                    $"{name} has {bytes} bytes, but the server's frame_bytes_max is {_limits.FrameBytesMax}");
        }

        public void Attach(Link link, Welcome welcome) => (_link, _limits) = (link, welcome);

        /// <summary>Prepares the unanswered requests for the next connection.</summary>
        public void Detach()
        {
            (_link, _others) = (null, 0);
            _sent.Clear();
            foreach (var call in _calls.ToArray())
            {
                call.MaybeDone |= call.Id != 0;
                call.Admitted &= call.Mode == Mode.Numbered;
                (call.Id, call.NotBefore) = (0, 0);
                if (call.Fail == null || call.Mode == Mode.Once && call.MaybeDone)
                    GiveUp(call, ThrongException.Unavailable("the connection was lost before the reply"));
            }
        }

        public void Close(ThrongException reason)
        {
            _closed = reason;
            foreach (var call in _calls.ToArray()) GiveUp(call, reason);
            Detach();
        }

        /// <summary>Fails the calls that have timed out, and sends the calls that the windows have room for.</summary>
        public void Flush()
        {
            var (now, held) = (_loop.Now, Held());
            _lanes.Clear();
            for (var i = 0; i < _calls.Count; i++)
            {
                var call = _calls[i];
                // This precedes sending, because after a long sleep the server may have forgotten a request id.
                if (now > call.Deadline && call.Fail != null)
                {
                    var why = _link != null ? "no reply in" : "the client is offline, and has waited for";
                    GiveUp(call, new ThrongException(ErrorCode.DeadlineExceeded, $"{why} {Timeout} ms"));
                    if (call.Id == 0) i--; // it has left the list
                }
                if (call.Fail == null && call.Id == 0) continue;
                var behind = call.Lane != null && !_lanes.Add(call.Lane);
                if (call.Id != 0 || now < call.NotBefore || !call.Own && (held || behind)) continue;
                if (_link?.Open == true && _paused == null && Admit(call)) Transmit(call, _link);
            }
        }

        private bool Admit(Call call)
        {
            if (call.Admitted) return true;
            if (call.Mode != Mode.Numbered)
            {
                if (_others >= _limits.RequestsMax) return false;
                _others++;
                return call.Admitted = true;
            }
            if (_lastSeq + 1 >= Low + Math.Min(_limits.RequestsMax, WindowMax)) return false;
            call.Seq = ++_lastSeq;
            _writes.Add(call);
            return call.Admitted = true;
        }

        private void Transmit(Call call, Link link)
        {
            _sent[call.Id = _lastId = _lastId % uint.MaxValue + 1] = call;
            _frame.Begin(call.Kind, 0, call.Id);
            _body.Reset(call.Body.Buffer, 0, call.Body.Length);
            if (call.Mode is Mode.Numbered or Mode.Unnumbered)
                _frame.Array(_body.Array() + 2).Number(call.Seq).Number(call.Seq == 0 ? 0 : Low);
            link.Send(_frame.Raw(call.Body.Written[_body.At..]).End());
        }

        /// <summary>Handles a reply. Returns an error that no call is waiting for, or null.</summary>
        public ThrongException? Answer(int kind, int flags, uint id, Reader body)
        {
            var error = (flags & Frames.Error) != 0 ? Frames.ReadError(body, $"{_limits.Trace:x16}-{id}") : null;
            if (!_sent.TryGetValue(id, out var call) || call.Kind != kind)
            {
                if (error?.Code == ErrorCode.ResourceExhausted)
                    _throttledUntil = _loop.Now + error.RetryAfter.TotalMilliseconds;
                return error;
            }
            _sent.Remove(id);
            call.Id = 0;
            if (error == null) Succeed(call, body);
            else if (MayRetry(call, error)) _ = Retry(call, error);
            else
            {
                // A hook can reject the retry of a write that was applied, so an error does not cover earlier attempts.
                error.OutcomeUnknown = call.Mode != Mode.Read && (error.OutcomeUnknown || call.MaybeDone);
                Finish(call, error);
            }
            Flush();
            return null;
        }

        private void Succeed(Call call, Reader body)
        {
            ThrongException? error = null;
            try { if (call.Fail != null) call.Succeed(body); }
            catch (ThrongException e) { error = e.With(e.Message, call.Mode != Mode.Read); }
            Finish(call, error);
        }

        private bool MayRetry(Call call, ThrongException error)
        {
            if (call.Fail == null || error.FromScript || _loop.Now + error.RetryAfter.TotalMilliseconds > call.Deadline)
                return false;
            if (error.OutcomeUnknown && call.Mode == Mode.Once) return false;
            // A late hello may have taken the session. This error can overtake the goodbye, which ends in a resume.
            if (error.Reason == Reasons.SessionNotBound && call.Mode == Mode.Unnumbered) return call.Retries < 6;
            return error.RetryAfter > TimeSpan.Zero ||
                error.OutcomeUnknown && call.Mode == Mode.Numbered && error.Code != ErrorCode.Aborted;
        }

        private async Task Retry(Call call, ThrongException error)
        {
            var backoff = Math.Min(20 * Math.Pow(2, call.Retries++), 2000);
            var delay = Math.Max(error.RetryAfter.TotalMilliseconds, backoff) * (0.75 + _loop.Jitter(0.5));
            call.MaybeDone |= error.OutcomeUnknown;
            (call.LastError, call.NotBefore) = (error, _loop.Now + delay);
            await Task.Delay((int)Math.Min(delay + 5, 1000)); // the connection's tick covers longer delays
            Flush();
        }

        private void GiveUp(Call call, ThrongException why)
        {
            var last = call.LastError is { } e ? $"; the last reply was {e.Code}: {e.Message}" : "";
            Finish(call, why.With($"{call.Name}: {why.Message}{last}", call.Uncertain));
        }

        private void Finish(Call call, Exception? error)
        {
            if (error != null) call.Fail?.Invoke(error);
            call.Fail = null;
            call.Cancellation.Dispose();
            // A call in flight keeps its place until it is answered, because the server counts it.
            if (call.Id != 0 || !_calls.Remove(call)) return;
            _bytes -= call.Body.Length;
            if (call.Admitted && !_writes.Remove(call)) _others--;
        }
    }
}
