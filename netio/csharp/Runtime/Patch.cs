#nullable enable
using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Globalization;
using System.Text;

namespace Throng
{
    /// <summary>
    /// Applies the frames of a match's shared state, which the protocol's page specifies. It changes the values in
    /// place, so it reads each frame twice: first without a target, to check it.
    /// </summary>
    internal sealed class Patch
    {
        private enum Op : long { End, Cut, Seek, Key, Null, False, True, Units, Add, Float, Text, Map, List }

        private const int DepthMax = 100;
        private static readonly UTF8Encoding Utf8 = new(false, true);

        public readonly SharedValue Root = new("") { Kind = SharedKind.Map };
        public readonly Timeline Timeline = new();

        private readonly List<SharedValue> _stack = new(); // the new members of the open maps and lists
        private long _pass, _epoch = -1, _tick, _rate;
        private double _scale;

        public bool Ready => _epoch >= 0;

        /// <summary>Returns false if an earlier frame was lost, and throws if this one is malformed.</summary>
        public bool Apply(ReadOnlySpan<byte> input, double now, out bool changed)
        {
            var (epoch, tick, time, age) = (Uint(ref input), Uint(ref input), Uint(ref input), Uint(ref input));
            if (age > 0 && (epoch != _epoch || tick + 1 - age != _tick)) return changed = false;
            var (old, rate, scale) =
                age > 0 ? (Root, _rate, _scale) : (null, Uint(ref input), Math.Round(Math.Pow(10, Uint(ref input))));
            var rest = input;
            _pass++;
            Value(ref rest, Op.Map, old, null, 0);
            Check(rest.IsEmpty && rate > 0 && scale <= 1e9);
            Timeline.Add(time, 1000.0 / rate, epoch == _epoch ? tick - _tick : -1, now);
            (_epoch, _tick, _rate, _scale) = (epoch, tick, rate, scale);
            _pass++;
            changed = Value(ref input, Op.Map, old, Root, 0);
            return true;
        }

        private static ThrongException Malformed() =>
            new(ErrorCode.Internal, "the server sent a malformed frame of shared state");

        public static void Check(bool ok)
        {
            if (!ok) throw Malformed();
        }

        private static ReadOnlySpan<byte> Take(ref ReadOnlySpan<byte> input, long count)
        {
            Check(count <= input.Length);
            var taken = input[..(int)count];
            input = input[(int)count..];
            return taken;
        }

        public static long Uint(ref ReadOnlySpan<byte> input)
        {
            for (var (n, shift) = (0L, 0); ; shift += 7)
            {
                long b = Take(ref input, 1)[0];
                Check(shift < 56 && (n |= (b & 127) << shift) < 1L << 53);
                if (b < 128) return n;
            }
        }

        private static string Text(ref ReadOnlySpan<byte> input)
        {
            try { return Utf8.GetString(Take(ref input, Uint(ref input))); }
            catch (ArgumentException) { throw Malformed(); }
        }

        /// <summary>Applies an operation to old, stores the result in target, and reports a real change.</summary>
        private bool Value(ref ReadOnlySpan<byte> input, Op op, SharedValue? old, SharedValue? target, int depth)
        {
            var (kind, number, text, changed) = (SharedKind.Number, 0.0, "", false);
            if (op is Op.Null or Op.False or Op.True) kind = op == Op.Null ? SharedKind.Null : SharedKind.Bool;
            else if (op == Op.Text) (kind, text) = (SharedKind.Text, Text(ref input));
            else if (op is Op.Units or Op.Add)
            {
                var n = Uint(ref input);
                Check(op == Op.Units || old?.Kind == SharedKind.Number);
                number = ((op == Op.Add ? Math.Round(old!.Double * _scale) : 0) + (n >> 1 ^ -(n & 1))) / _scale;
            }
            else if (op == Op.Float)
            {
                number = BitConverter.Int64BitsToDouble(BinaryPrimitives.ReadInt64LittleEndian(Take(ref input, 8)));
                Check(double.IsFinite(number));
            }
            else
            {
                Check(op is Op.Map or Op.List && depth <= DepthMax);
                kind = op == Op.Map ? SharedKind.Map : SharedKind.List;
            }
            if (target != null && target.Kind != kind)
                (target.Members, target.ByKey, target.Motion) = (SharedValue.None, null, null);
            if (kind >= SharedKind.Map)
                changed = Members(ref input, op == Op.Map, old?.Kind == kind ? old : null, target, depth + 1);
            var value = (kind, number, text, op == Op.True);
            if (target == null || !changed && value == (target.Kind, target.Double, target.Text, target.Bool))
                return false;
            Timeline.Moved(target, number);
            ((target.Kind, target.Double, target.Text, target.Bool), target.ChangedIn) = (value, _pass);
            return true;
        }

        private bool Members(ref ReadOnlySpan<byte> input, bool keyed, SharedValue? old, SharedValue? target, int depth)
        {
            var (from, start, at, changed) = (old?.Members ?? SharedValue.None, _stack.Count, 0L, false);
            HashSet<string>? added = null;
            SharedValue Next()
            {
                Check(at < from.Count && from[(int)at].TakenIn != _pass);
                var member = from[(int)at++];
                member.TakenIn = _pass;
                if (target != null) _stack.Add(member);
                return member;
            }
            for (; ; )
            {
                var head = Uint(ref input);
                var op = (Op)(head & 15);
                for (var kept = op == Op.End ? from.Count - at : head >> 4; kept > 0; kept--) Next();
                if (op <= Op.Cut) break;
                if (keyed && op == Op.Seek) Check((at = Uint(ref input)) < from.Count);
                else if (keyed ? op != Op.Key : at < from.Count)
                {
                    var member = Next();
                    changed |= Value(ref input, op, member, target == null ? null : member, depth);
                }
                else
                {
                    var index = _stack.Count - start;
                    var key = keyed ? Text(ref input) : index.ToString(CultureInfo.InvariantCulture);
                    var member = keyed ? target?[key] : target?[index]; // a whole frame keeps the existing values
                    if (member != null) _stack.Add(member = member.Kind == SharedKind.Missing ? new(key) : member);
                    else if (keyed) Check((added ??= new()).Add(key));
                    changed |= Value(ref input, keyed ? (Op)Uint(ref input) : op, null, member, depth);
                }
            }
            if (added != null && old != null) foreach (var key in added) Check(old[key].TakenIn != _pass);
            if (target == null) return false;
            changed |= target.Count != _stack.Count - start;
            Store(target, keyed, start);
            return changed;
        }

        /// <summary>Moves the top of the stack into the members of target.</summary>
        private void Store(SharedValue target, bool keyed, int start)
        {
            var same = target.Count == _stack.Count - start;
            for (var i = 0; same && i < target.Count; i++) same = target[i] == _stack[start + i];
            if (!same)
            {
                if (target.Members == SharedValue.None) (target.Members, target.ByKey) = (new(), keyed ? new() : null);
                target.Members.Clear();
                target.ByKey?.Clear();
                for (var i = start; i < _stack.Count; i++)
                {
                    target.Members.Add(_stack[i]);
                    target.ByKey?.Add(_stack[i].Key, _stack[i]);
                }
            }
            _stack.RemoveRange(start, _stack.Count - start);
        }
    }
}
