#nullable enable
using System;
using System.Collections.Generic;

namespace Throng
{
    /// <summary>The latest values of a shared number, oldest first.</summary>
    internal sealed class Motion : List<(double Time, double Value)>
    {
        public const int SamplesMax = 8;
        public int Host; // see Timeline

        public Motion() : base(SamplesMax + 2) { }
    }

    /// <summary>Follows the server's clock, and blends shared numbers. All times are in milliseconds.</summary>
    internal sealed class Timeline
    {
        /// <summary>The clock follows the least delayed frame of the last one to two of these periods.</summary>
        private const double Window = 2000;

        private double _offset, _olderOffset, _windowEnds, _period;
        private double _time, _before; // of the latest frame, and of the tick before it
        private int _host; // counts the nodes that have run the match; each may start from an earlier tick

        /// <summary>Notes a frame that is some ticks after the last one, or -1 if it is from a new node.</summary>
        public void Add(double time, double period, long ticks, double now)
        {
            if (ticks < 0 || time < _time) (_offset, _olderOffset, _host) = (time - now, time - now, _host + 1);
            if (now > _windowEnds) (_offset, _olderOffset, _windowEnds) = (time - now, _offset, now + Window);
            _offset = Math.Max(_offset, time - now);
            (_before, _time, _period) = (ticks > 1 ? time - period : ticks < 0 ? time : _time, time, period);
        }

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
            motion.RemoveRange(0, Math.Max(motion.Count - Motion.SamplesMax, 0));
            motion.Host = _host;
        }

        /// <summary>Returns a number as it was two ticks ago.</summary>
        public double Blend(SharedValue value, double turn, double snap, double now)
        {
            if (value.Kind != SharedKind.Number) return 0;
            var (motion, moment) = (value.Motion ??= new(), Arriving(now) - 2 * _period);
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
