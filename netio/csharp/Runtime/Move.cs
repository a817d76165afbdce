#nullable enable
using System;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>
    /// One attempt to follow the server's offer to move the session to the node of its match. The nodes divide the
    /// pushes between the two links, so the client only has to use one link at a time. Until the move succeeds, that is
    /// the old one. See "Moving" in docs/protocol.md.
    /// </summary>
    internal sealed class Move
    {
        /// <summary>How long the game's sends may wait for the replies to earlier ones.</summary>
        private const double DrainMax = 1000;

        private readonly Connection _connection;
        private readonly Link _old, _next;
        private readonly byte[] _hello;
        private readonly TaskCompletionSource<bool> _over = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private Step _step;
        private double _deadline;

        public Move(Connection connection, Link old, Link next, byte[] hello)
        {
            _connection = connection;
            _old = old;
            _next = next;
            _hello = hello;
            Begin(Step.Dialing, Patience);
            old.Changed = next.Changed = Advance;
        }

        private enum Step { Dialing, Draining, Greeting, AwaitingGoodbye, Over }

        /// <summary>Completes when the move has succeeded or failed.</summary>
        public Task Over => _over.Task;
        public bool IsOver => _step == Step.Over;
        private bool HasSentHello => _step is Step.Greeting or Step.AwaitingGoodbye;
        private double Patience => _connection.Options.Patience.TotalMilliseconds;

        /// <summary>
        /// Reports whether the client can open a WebSocket. A game's transport for tcp:// or tls:// might mistake an
        /// offered URL for such an address, and even skip TLS.
        /// </summary>
        public static bool IsPossible(Uri address, Options options) =>
            options.Transport == null || address.Scheme is "ws" or "wss";

        /// <summary>Returns the offered URL, or null if it must not replace the current address.</summary>
        public static Uri? Target(Uri current, string offered)
        {
            if (!Uri.TryCreate(offered, UriKind.Absolute, out var target)) return null;
            var usesTls = current.Scheme is "tls" or "wss";
            return target.Scheme == "wss" || target.Scheme == "ws" && !usesTls ? target : null;
        }

        /// <summary>Enforces the time limit of the current step.</summary>
        public void Tick()
        {
            if (_connection.Loop.Now > _deadline) Abandon();
        }

        /// <summary>Gives up. The queue goes to the old link, or is dropped if that has ended.</summary>
        public void Abandon()
        {
            if (IsOver) return;
            var refused = _next is { Stage: Stage.Rejected, Reason: { OutcomeUnknown: false, Goodbye: 0 } };
            if (HasSentHello && !refused) _connection.MayHaveMoved();
            var welcomed = _step == Step.AwaitingGoodbye;
            Conclude();
            var why = ThrongException.Unavailable("the connection was lost during a move to another node");
            _next.End(why);
            if (welcomed) _old.End(why); // it no longer has the session
            _connection.Requests.Resume();
        }

        private void Advance()
        {
            var handedOver = HasSentHello && _old.Goodbye?.Goodbye == Frames.Moved;
            if (_next.Reason != null || !(_old.Open || handedOver)) Abandon();

            if (_step == Step.Dialing && _next.Stage == Stage.Opened)
            {
                Begin(Step.Draining, DrainMax);
                _connection.Requests.Pause();
                _old.Drain();
            }
            if (_step == Step.Draining && _old.Drained && _connection.Requests.InFlight == 0)
            {
                Begin(Step.Greeting, Patience);
                _next.Greet(_hello);
            }
            if (_step == Step.Greeting && _next.Welcome != null) Begin(Step.AwaitingGoodbye, Patience);
            if (_step == Step.AwaitingGoodbye && _old.Reason != null)
            {
                Conclude();
                _next.Inherit(_old);
                _connection.Moved(_next, _next.Welcome!);
                _next.Release();
            }
        }

        private void Begin(Step step, double limit)
        {
            _step = step;
            _deadline = _connection.Loop.Now + limit;
        }

        private void Conclude()
        {
            _step = Step.Over;
            _old.Changed = _next.Changed = null;
            _over.SetResult(true);
        }
    }
}
