#nullable enable
using System;
using System.Linq;
using System.Threading.Tasks;

namespace Throng
{
    // This part of Match keeps the player's copy of the shared state, and asks for all of it whenever it may be wrong.
    public sealed partial class Match
    {
        private const long OpJson = -2, OpBinary = -3;
        // The server answers one request a second, and sends at least one frame a second.
        private const double AskEvery = 1000, SilenceMax = 2500, FirstFrameWithin = 30_000;

        private static readonly byte[] AskWhole = { 0 };

        private readonly Patch _patch = new();
        private readonly Pieces _pieces = new();
        private readonly Alarm _arrived = new();
        private Action<SharedValue>[] _handlers = Array.Empty<Action<SharedValue>>();
        private bool _shares, _paced;
        private double _trustUntil, _askAt;

        /// <summary>Raised for a new handler, and then after each tick that has changed Shared.</summary>
        public event Action<SharedValue> SharedChanged
        {
            add
            {
                Loop.Run(() => _handlers = _handlers.Append(value).ToArray());
                Loop.Post(_ => Loop.Raise(_patch.Ready && _handlers.Contains(value) ? value : null, Shared), null);
            }
            remove => Loop.Run(() => _handlers = _handlers.Where(other => other != value).ToArray());
        }

        /// <summary>
        /// The parts that the match shares with this player, by name. They change on the thread that raises events, so
        /// read them there: in Unity and Godot on the main thread, and otherwise in a handler.
        /// </summary>
        public SharedValue Shared => _patch.Root;

        /// <summary>The server's clock, in milliseconds since 1970. The match must share state.</summary>
        public double Time
        {
            get
            {
                using var scope = Loop.Enter();
                if (!_patch.Ready) throw new ThrongException(ErrorCode.FailedPrecondition, "the match shares no state");
                return _patch.Timeline.Arriving(Loop.Now) + RoundTrip / 2;
            }
        }

        /// <summary>The milliseconds that a recent ping took.</summary>
        public double RoundTrip => Client.Connection.RoundTrip;

        /// <summary>Reports the members of a map or list, starting with those it has now, until disposed.</summary>
        public IDisposable Each(Func<SharedValue, SharedValue> select, Action<SharedValue>? add = null,
            Action<SharedValue>? change = null, Action<SharedValue>? remove = null) =>
            new Watcher(this, select, add, change, remove);

        /// <summary>Returns a number for drawing, as it was two updates ago, or more with jitter.</summary>
        /// <param name="value">A number in Shared.</param>
        /// <param name="angle">For an angle, the size of a full turn. It then turns the shorter way.</param>
        /// <param name="snap">A larger change in one tick is a jump, which is not blended.</param>
        public float Smooth(SharedValue value, double angle = 0, double snap = double.PositiveInfinity)
        {
            using var scope = Loop.Enter();
            return (float)_patch.Timeline.Blend(value, angle, snap, Loop.Now);
        }

        private void Accepted(AuthoritativeJoinReply reply)
        {
            Label = reply.Label;
            if (IsSpectator) Code = reply.Code;
            _shares = reply.Shares;
            _paced = reply.Paced;
            _trustUntil = _askAt = 0;
            Calls.Joined(reply);
            DropEarly(data => TakeFrame(data.OpCode, data.Data) || Calls.Take(data)); // they can precede the reply
            Tick();
        }

        /// <summary>Handles match data if it is shared state, without the allocations of an event.</summary>
        internal bool TakeFrame(Reader r) =>
            _shares && r.Nil() && r.Nil() && r.Number() is (OpJson or OpBinary) and var op && TakeFrame(op, r.Binary());

        private bool TakeFrame(long op, ReadOnlySpan<byte> data)
        {
            if (!_shares || op is not (OpJson or OpBinary)) return false;
            var changed = false;
            var applied = false;
            if (op == OpJson) _askAt = 0; // the session or the host has changed
            _trustUntil = 0;
            try
            {
                if (op == OpBinary && Apply(data, out applied, out changed)) _trustUntil = Loop.Now + SilenceMax;
            }
            catch (ThrongException e) { Client.ReportError(e); }
            if (!Opened) _arrived.Ring();
            Calls.NoteFrame(applied);
            Tick();
            if (changed) foreach (var handler in _handlers) Loop.Raise(handler, Shared);
            return true;
        }

        /// <summary>Applies a frame or keeps a piece of one. Returns false if an earlier one was lost.</summary>
        private bool Apply(ReadOnlySpan<byte> data, out bool applied, out bool changed)
        {
            applied = false;
            changed = false;
            var outcome = _pieces.Add(ref data);
            if (outcome != Pieces.Outcome.Complete) return outcome == Pieces.Outcome.More;
            applied = _patch.Apply(data, Loop.Now, out changed);
            return applied;
        }

        /// <summary>True while frames or pieces arrive as they should.</summary>
        private bool IsCurrent => Loop.Now <= _trustUntil;

        internal override void Tick()
        {
            Calls.Flush();
            if (!_shares) return;
            if (!IsCurrent && Loop.Now >= _askAt && Ask()) _askAt = Loop.Now + AskEvery;
            if (IsCurrent && _paced && _pieces.IsReportDue && Report()) _patch.Timeline.NoteReport(Loop.Now);
            Client.Connection.Measure();
        }

        /// <summary>Asks for frames. After a mere silence, the copy is still good, so a report is enough.</summary>
        private bool Ask()
        {
            if (!_paced) return Post(OpBinary, Array.Empty<byte>());
            var intact = _trustUntil != 0;
            return intact ? Report() : Post(OpBinary, AskWhole);
        }

        private bool Report()
        {
            var sent = Post(OpBinary, _pieces.Report());
            if (sent) _pieces.Reported();
            return sent;
        }

        private protected override async Task Refresh()
        {
            Tick();
            await base.Refresh();
            for (var until = Loop.Now + FirstFrameWithin; _shares && !_patch.Ready; await _arrived.Wait(250))
            {
                if (IsCurrent) until = Loop.Now + FirstFrameWithin; // a download is in progress
                if (Present && Loop.Now <= until) continue;
                var failure = ThrongException.Unavailable("the match has not sent its state");
                failure.OutcomeUnknown = true; // its join may have run
                throw failure;
            }
        }
    }
}
