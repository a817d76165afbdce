#nullable enable
using System;

namespace Throng
{
    /// <summary>Joins the pieces of large frames of shared state, and keeps track of what has arrived.</summary>
    internal sealed class Pieces
    {
        public enum Outcome { Complete, More, Gap }

        // The server waits for a report once it has sent a few times ReportBytes.
        private const int FrameBytesMax = 4 << 20, ReportBytes = 4 << 10, AskMore = 1;

        private readonly byte[] _report = new byte[17];
        private byte[]? _partial;
        private long _tick, _end; // of the latest frame or piece, and how many bytes of that frame have arrived
        private int _unreported;

        public bool IsReportDue => _unreported >= ReportBytes;

        /// <summary>Replaces data with the frame that it completes.</summary>
        public Outcome Add(ref ReadOnlySpan<byte> data)
        {
            var rest = data;
            Patch.Uint(ref rest); // the epoch
            var tick = Patch.Uint(ref rest);
            Patch.Uint(ref rest); // the time
            if (Patch.Uint(ref rest) != 0 || Patch.Uint(ref rest) != 0)
            {
                _partial = null;
                Note(tick, data.Length, data.Length);
                return Outcome.Complete;
            }
            var offset = Patch.Uint(ref rest);
            var total = Patch.Uint(ref rest);
            Patch.Check(offset + rest.Length <= total && total <= FrameBytesMax);
            if (offset == 0) _partial = new byte[total];
            else if (tick != _tick || offset != _end) return Outcome.Gap;
            if (_partial == null || _partial.Length != total) return Outcome.Gap;
            rest.CopyTo(_partial.AsSpan((int)offset));
            Note(tick, offset + rest.Length, rest.Length);
            if (_end < total) return Outcome.More;
            data = _partial;
            _partial = null;
            return Outcome.Complete;
        }

        private void Note(long tick, long end, int bytes)
        {
            _tick = tick;
            _end = end;
            _unreported += bytes;
        }

        /// <summary>Returns the data of a report. Call Reported once it has been sent.</summary>
        public ReadOnlySpan<byte> Report()
        {
            _report[0] = AskMore;
            return _report.AsSpan(0, Write(Write(1, _tick), _end));
        }

        public void Reported() => _unreported = 0;

        private int Write(int at, long n)
        {
            for (; n >= 128; n >>= 7) _report[at++] = (byte)(n & 127 | 128);
            _report[at] = (byte)n;
            return at + 1;
        }
    }
}
