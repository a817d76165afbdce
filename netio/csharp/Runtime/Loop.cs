#nullable enable
using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Runtime.ExceptionServices;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>
    /// Runs one client's code, one piece at a time, on the game's main thread or else on the thread pool. All of the
    /// client's
    /// state is guarded by it. A public method calls Enter or Run, so the game may call it from any thread.
    /// </summary>
    internal sealed class Loop : SynchronizationContext
    {
        /// <summary>
        /// After this many milliseconds, the game gets its thread back, however much the server sends.
        /// </summary>
        private const int SliceMax = 8;

        private readonly SynchronizationContext? _game;
        private readonly Queue<(SendOrPostCallback Run, object? State)> _queue = new();
        private readonly object _gate = new();
        private readonly Stopwatch _steady = Stopwatch.StartNew();
        private readonly Random _random = new(Guid.NewGuid().GetHashCode());
        private bool _scheduled, _draining;
        private int _depth; // how often the gate's owner has entered it
        private DateTime _lastWall = DateTime.UtcNow;
        private double _lastSteady, _elapsed;

        public Loop(SynchronizationContext? game) => _game = game;

        /// <summary>
        /// Milliseconds on a clock that never goes back and, unlike Stopwatch, runs while the device sleeps.
        /// </summary>
        public double Now
        {
            get
            {
                var (wall, steady) = (DateTime.UtcNow, _steady.Elapsed.TotalMilliseconds);
                var (byWall, passed) = ((wall - _lastWall).TotalMilliseconds, steady - _lastSteady);
                (_lastWall, _lastSteady) = (wall, steady);
                return _elapsed += byWall > passed + 1000 ? byWall : passed;
            }
        }

        public int Pick(int count) => _random.Next(count);

        /// <summary>
        /// Returns between half and one and a half times the delay, so that many clients do not act at once.
        /// </summary>
        public double Jitter(double ms) => ms * (0.5 + _random.NextDouble());

        public Scope Enter() => new(this);

        /// <summary>Calls a function in the loop. If it is async, it also continues there.</summary>
        public T Run<T>(Func<T> function)
        {
            using (Enter()) return function();
        }

        /// <summary>Runs the action in the loop when the token fires.</summary>
        public CancellationTokenRegistration OnCancel(Action action, CancellationToken token) =>
            token.Register(() => Post(_ => action(), null));

        public override SynchronizationContext CreateCopy() => this;

        public override void Post(SendOrPostCallback d, object? state)
        {
            lock (_queue)
            {
                _queue.Enqueue((d, state));
                if (_scheduled) return;
                _scheduled = true;
            }
            OnGameThread(static loop => ((Loop)loop!).Drain(), this);
        }

        private void OnGameThread(SendOrPostCallback run, object state)
        {
            if (_game != null) _game.Post(run, state);
            else ThreadPool.QueueUserWorkItem(static item => item.run(item.state), (run, state), false);
        }

        private void Drain()
        {
            for (var until = _steady.ElapsedMilliseconds + SliceMax; _steady.ElapsedMilliseconds < until;)
            {
                (SendOrPostCallback Run, object? State) item;
                lock (_queue)
                {
                    if (!(_scheduled = _queue.TryDequeue(out item))) return;
                }
                using var scope = Enter();
                _draining = true;
                item.Run(item.State);
                _draining = false;
            }
            OnGameThread(static loop => ((Loop)loop!).Drain(), this);
        }

        /// <summary>
        /// Calls the game's event handlers, on its own thread and in its own context. The gate is open meanwhile, so
        /// that they can take the game's locks. Any state may have changed when this returns.
        /// </summary>
        public void Raise<T>(Action<T>? handlers, T value)
        {
            if (handlers == null) return;
            if (!_draining)
            {
                RaiseLater(handlers, value);
                return;
            }
            var depth = _depth;
            (_depth, _draining) = (0, false);
            for (var i = 0; i < depth; i++) Monitor.Exit(_gate);
            SetSynchronizationContext(_game);
            try { handlers(value); }
            // Report the game's error as unhandled, without leaving the SDK halfway through a frame.
            catch (Exception e)
            {
                OnGameThread(static error => ((ExceptionDispatchInfo)error!).Throw(), ExceptionDispatchInfo.Capture(e));
            }
            SetSynchronizationContext(this);
            for (var i = 0; i < depth; i++) Monitor.Enter(_gate);
            (_depth, _draining) = (depth, true);
        }

        public void Raise(Action? handlers) => Raise(static call => call?.Invoke(), handlers);

        private void RaiseLater<T>(Action<T> handlers, T value) => Post(_ => Raise(handlers, value), null);

        public readonly struct Scope : IDisposable
        {
            private readonly Loop _loop;
            private readonly SynchronizationContext? _outer;

            public Scope(Loop loop)
            {
                Monitor.Enter((_loop = loop)._gate);
                loop._depth++;
                _outer = Current;
                SetSynchronizationContext(loop);
            }

            public void Dispose()
            {
                SetSynchronizationContext(_outer);
                _loop._depth--;
                Monitor.Exit(_loop._gate);
            }
        }
    }

    /// <summary>A pause that can be cut short. A ring with no pause in progress ends the next one.</summary>
    internal sealed class Alarm
    {
        private bool _rung;
        private TaskCompletionSource<bool>? _wake;

        public void Ring()
        {
            _rung = true;
            _wake?.TrySetResult(true);
        }

        /// <summary>Waits for a ring or the timeout, and reports whether it rang.</summary>
        public async Task<bool> Wait(double ms)
        {
            if (!_rung)
            {
                var wake = _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);
                var delay = (int)Math.Clamp(ms, 1, int.MaxValue);
                using var timer = new Timer(_ => wake.TrySetResult(true), null, delay, Timeout.Infinite);
                await wake.Task;
            }
            var rung = _rung;
            _rung = false;
            return rung;
        }
    }

    /// <summary>An event whose values wait for the first handler. Beyond a limit, the oldest are dropped.</summary>
    internal sealed class KeptEvent<T>
    {
        public const int WaitingMax = 1024;

        private readonly Loop _loop;
        private Action<T>? _handlers;
        private Queue<T>? _waiting = new();

        public KeptEvent(Loop loop) => _loop = loop;

        public void Add(Action<T>? handler)
        {
            _loop.Run(() => _handlers += handler);
            _loop.Post(_ =>
            {
                if (_handlers == null) return; // it was removed at once
                var waiting = _waiting;
                _waiting = null;
                while (waiting?.Count > 0) Raise(waiting.Dequeue());
            }, null);
        }

        public void Remove(Action<T>? handler) => _loop.Run(() => _handlers -= handler);

        public void Drop(Func<T, bool> unwanted) =>
            _waiting = _waiting == null ? null : new(_waiting.Where(value => !unwanted(value)));

        public void Raise(T value)
        {
            if (_waiting == null) _loop.Raise(_handlers, value);
            else _waiting.Enqueue(value);
            if (_waiting?.Count > WaitingMax) _waiting.Dequeue();
        }
    }
}
