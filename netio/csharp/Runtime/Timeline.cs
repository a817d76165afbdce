#nullable enable
using System;
using System.Collections.Generic;

namespace Throng
{
    /// <summary>The latest values of a shared number, oldest first.</summary>
    internal sealed class Motion : List<(double Time, double Value)>
    {
        public const int SamplesMax = 80;
        public int Host; // see Timeline

        public Motion() : base(16) { }
    }

    /// <summary>Follows the server's clock, and blends shared numbers. All times are in milliseconds.</summary>
    internal sealed class Timeline
    {
        /// <summary>The clock follows the least delayed frame of the last one to two of these periods.</summary>
        private const double Window = 2000;
        /// <summary>Drawing lags by two periods, and by up to this much more if frames arrive unevenly.</summary>
        private const double ExtraDelayMax = 500;
        /// <summary>The share by which drawing slows down or speeds up while that delay changes.</summary>
        private const double Slowdown = 0.3, Speedup = 0.05;

        private double _offset, _olderOffset, _windowEnds, _period;
        private double _jitter, _olderJitter; // the longest delay of a frame beyond the shortest
        private double _extraDelay, _busyUntil;
        private double? _drawnAt;
        private double _time, _before; // of the latest frame, and of the tick before it
        private int _host; // counts the nodes that have run the match; each may start from an earlier tick

        /// <summary>Notes a frame that is some ticks after the last one, or -1 if it is from a new node.</summary>
        public void Add(double time, double period, long ticks, double now)
        {
            if (ticks < 0 || time < _time) (_offset, _olderOffset, _host) = (time - now, time - now, _host + 1);
            if (now > _windowEnds)
            {
                _olderOffset = _offset;
                _offset = time - now;
                _olderJitter = _jitter;
                _jitter = 0;
                _windowEnds = now + Window;
            }
            _offset = Math.Max(_offset, time - now);
            _jitter = Math.Max(_jitter, Arriving(now) - time);
            var rested = ticks > 1 && now >= _busyUntil;
            _before = rested ? time - period : ticks < 0 ? time : _time;
            _time = time;
            _period = period;
        }

        /// <summary>For a second after a report, a tick without a frame was probably skipped.</summary>
        public void NoteReport(double now) => _busyUntil = now + 1000;

        /// <summary>Returns the server's time of a frame that would arrive now without any extra delay.</summary>
        public double Arriving(double now) => now + Math.Max(_offset, _olderOffset);

        /// <summary>Notes that the latest frame is about to change a number.</summary>
        public void Moved(SharedValue value, double to)
        {
            if (value.Motion is not { } motion) return;
            if (motion.Host != _host) motion.Clear();
            if (_before < _time && (motion.Count == 0 || motion[^1].Time < _before))
                motion.Add((_before, value.Double)); // it was at rest until then
            motion.Add((_time, to));
            var needed = _time - 2 * _period - ExtraDelayMax;
            while (motion.Count > Motion.SamplesMax || motion.Count > 1 && motion[1].Time < needed) motion.RemoveAt(0);
            motion.Host = _host;
        }

        /// <summary>Returns the server's time to draw, by which the next frame has usually arrived.</summary>
        private double Moment(double now)
        {
            var wanted = Math.Clamp(Math.Max(_jitter, _olderJitter) - _period, 0, ExtraDelayMax);
            var elapsed = now - (_drawnAt ?? now);
            _drawnAt = now;
            _extraDelay = wanted > _extraDelay
                ? Math.Min(wanted, _extraDelay + Slowdown * elapsed)
                : Math.Max(wanted, _extraDelay - Speedup * elapsed);
            return Arriving(now) - 2 * _period - _extraDelay;
        }

        /// <summary>Returns a number as it was at the moment to draw.</summary>
        public double Blend(SharedValue value, double turn, double snap, double now)
        {
            if (value.Kind != SharedKind.Number) return 0;
            var (motion, moment) = (value.Motion ??= new(), Moment(now));
            for (var i = 0; i < motion.Count && motion.Host == _host; i++)
            {
                var ((since, from), (time, to)) = (motion[Math.Max(i - 1, 0)], motion[i]);
                if (time <= moment) continue;
                var change = to - from - (turn > 0 ? turn * Math.Round((to - from) / turn) : 0);
                return i == 0 || Math.Abs(change) > snap ? from : from + change * (moment - since) / (time - since);
            }
            return value.Double;
        }
    }
}
