#nullable enable
using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>
    /// Numbers a match's calls, and repeats them until they are answered or time out. The protocol's page specifies
    /// them.
    /// </summary>
    internal sealed class MatchCalls
    {
        private const long OpCall = -6;
        /// <summary>The most calls that may wait, and the widest range of numbers that the match accepts.</summary>
        private const int CallsMax = 32;
        /// <summary>
        /// Every server accepts this much. Its refusal of more would not name the call, which would then block later
        /// ones.
        /// </summary>
        private const int MessageBytesMax = 16_000;
        /// <summary>The most bytes that a call's frame adds to its message.</summary>
        private const int ExtraBytes = 128;
        private const double OverdueMin = 1000, OverdueMax = 5000;

        private readonly Match _match;
        private readonly Loop _loop;
        private readonly Requests _requests;
        private readonly string _caller = Guid.NewGuid().ToString("N");
        private readonly List<Pending> _waiting = new(); // in the order of the calls
        private long _lastNumber;
        private bool _offered, _shares;
        private bool _behind; // the shared state may be missing a call's effect, so answers wait for the next frame

        public MatchCalls(Match match, Client client)
        {
            _match = match;
            _loop = client.Loop;
            _requests = client.Connection.Requests;
        }

        private sealed class Pending
        {
            public readonly TaskCompletionSource<SharedValue> Result =
                new(TaskCreationOptions.RunContinuationsAsynchronously);
            public string Name = "";
            public Writer Message = null!; // the array of the name and the data
            public double Deadline;
            public long Number; // 0 until the call is first sent, so that a call which fails earlier leaves no gap
            public int Sends;
            public double? OverdueAt; // null while the call has to be sent
            public SharedValue? Answer; // all of its fields
        }

        public void Joined(AuthoritativeJoinReply reply)
        {
            _offered = reply.Calls;
            _shares = reply.Shares;
        }

        public async Task<SharedValue> Add(string name, Writer message, CancellationToken cancel)
        {
            if (cancel.IsCancellationRequested) throw new RequestCanceledException(false, cancel);
            if (!_offered)
                throw new ThrongException(ErrorCode.FailedPrecondition,
                    "this match does not answer calls: it needs a handler from defineMatch");
            if (_waiting.Count >= CallsMax)
                throw new ThrongException(ErrorCode.ResourceExhausted, $"{CallsMax} calls are waiting for the match")
                { RetryAfter = TimeSpan.FromSeconds(1) };
            var call = new Pending { Name = name, Message = message, Deadline = _loop.Now + _requests.Timeout };
            _waiting.Add(call);
            using var registration =
                _loop.OnCancel(() => Finish(call, new RequestCanceledException(call.Sends > 0, cancel)), cancel);
            Flush();
            return await call.Result.Task;
        }

        /// <summary>Fails the calls that cannot go on, and sends those that are due, in order.</summary>
        public void Flush()
        {
            if (_waiting.Count == 0) return;
            var now = _loop.Now;
            // This precedes sending, because after a long sleep the match may have forgotten the caller.
            foreach (var call in _waiting.ToArray())
            {
                if (Check(call, now) is { } problem) GiveUp(call, problem);
                else if (call.Answer == null && now > call.OverdueAt) MarkLost();
            }
            foreach (var call in _waiting.ToArray())
            {
                if (call.Answer != null || call.OverdueAt != null) continue;
                if (!Transmit(call, now)) return;
            }
        }

        /// <summary>Sends all unanswered calls again, because they or their answers may have been lost.</summary>
        public void Resend()
        {
            MarkLost();
            Flush();
        }

        private void MarkLost()
        {
            _behind = _shares; // frames may have been lost too
            foreach (var call in _waiting) call.OverdueAt = null;
        }

        private ThrongException? Check(Pending call, double now)
        {
            var most = Math.Min(MessageBytesMax, _requests.FrameBytesMax - ExtraBytes);
            if (call.Message.Length > most)
                return ThrongException.Invalid($"it has {call.Message.Length} bytes, but the limit is {most}");
            if (now > call.Deadline) return new(ErrorCode.DeadlineExceeded, $"no answer in {_requests.Timeout} ms");
            return null;
        }

        private bool Transmit(Pending call, double now)
        {
            var number = call.Number != 0 ? call.Number : _lastNumber + 1;
            var oldest = _waiting[0].Number != 0 ? _waiting[0].Number : number;
            if (number >= oldest + CallsMax) return false;
            var w = new Writer().Array(5).String(_caller).Number(number).Number(oldest);
            if (!_match.Send(OpCall, w.Raw(call.Message.Written[1..]).Written)) return false;
            call.Number = number;
            _lastNumber = Math.Max(_lastNumber, number);
            call.OverdueAt = now + Math.Min(OverdueMin * Math.Pow(2, call.Sends), OverdueMax);
            call.Sends++;
            return true;
        }

        /// <summary>
        /// Handles match data, if it is an answer. In a match without calls, a game may use the op code for its own.
        /// </summary>
        public bool Take(MatchDataEvent data)
        {
            if (!_offered || data.OpCode != OpCall || data.Sender != null) return false;
            SharedValue fields;
            try { fields = new Reader().Reset(data.Data, 0, data.Data.Length).Value("", Match.DepthMax + 1); }
            catch (ThrongException) { return true; } // its call is repeated, and times out
            if (fields.Kind != SharedKind.List || fields[0].Text != _caller) return true;
            foreach (var call in _waiting)
                if (call.Sends > 0 && call.Number == fields[1].Long) call.Answer ??= fields;
            Release();
            return true;
        }

        /// <summary>Notes a frame of shared state, and whether it has brought the copy up to date.</summary>
        public void NoteFrame(bool applied)
        {
            _behind = !applied;
            Release();
        }

        private void Release()
        {
            if (_behind || _waiting.Count == 0) return;
            foreach (var call in _waiting.FindAll(static call => call.Answer != null)) Deliver(call, call.Answer!);
        }

        public void End(ThrongException reason)
        {
            foreach (var call in _waiting.ToArray()) GiveUp(call, reason);
        }

        private void GiveUp(Pending call, ThrongException why)
        {
            var error = why.With($"the call {Json.Quote(call.Name)} has failed: {why.Message}", call.Sends > 0);
            error.Result = why.Result;
            Finish(call, error);
        }

        /// <summary>Fails a call, unless its answer has arrived.</summary>
        private void Finish(Pending call, Exception error)
        {
            if (call.Answer != null) Deliver(call, call.Answer);
            else if (_waiting.Remove(call)) call.Result.SetException(error);
        }

        private void Deliver(Pending call, SharedValue answer)
        {
            if (!_waiting.Remove(call)) return;
            var error = answer[3];
            var unknown = answer[4].Bool;
            var code = unknown ? ErrorCode.Unknown : ErrorCode.InvalidArgument;
            if (error.Kind != SharedKind.Text) call.Result.SetResult(answer[2]);
            else call.Result.SetException(new ThrongException(code, error.Text) { OutcomeUnknown = unknown });
        }
    }
}
