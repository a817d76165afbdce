#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;

namespace Throng
{
    /// <summary>Encodes msgpack values.</summary>
    internal sealed class Writer
    {
        private string _field = "";

        public byte[] Buffer { get; private set; } = new byte[64];
        public int Length { get; set; }
        public Span<byte> Written => Buffer.AsSpan(0, Length);

        /// <summary>Names the next value in error messages.</summary>
        public Writer Field(string name)
        {
            _field = name;
            return this;
        }

        /// <summary>Refuses an empty list or text that the protocol would take for an omitted one.</summary>
        public void NotEmpty<T>(IEnumerable<T>? value)
        {
            if (value?.Any() == false)
                throw ThrongException.Invalid($"{_field} must not be empty: give a value, or omit it");
        }

        private T NotNull<T>(T? value) where T : class =>
            value ?? throw ThrongException.Invalid($"{_field} must not be null");

        private Span<byte> Grow(int count)
        {
            if (Length + count > Buffer.Length)
            {
                var larger = new byte[2 * Length + count];
                Written.CopyTo(larger);
                Buffer = larger;
            }
            return Buffer.AsSpan((Length += count) - count, count);
        }

        /// <summary>Writes a big-endian number.</summary>
        public Writer Fixed(int size, long value)
        {
            var bytes = Grow(size);
            for (var i = size - 1; i >= 0; i--, value >>= 8) bytes[i] = unchecked((byte)value);
            return this;
        }

        public Writer Raw(ReadOnlySpan<byte> bytes)
        {
            bytes.CopyTo(Grow(bytes.Length));
            return this;
        }

        /// <summary>Writes a tag and a number. The tags that follow it have numbers of twice the size.</summary>
        private Writer Sized(int tag, int doublings, long n) => Fixed(1, tag + doublings).Fixed(1 << doublings, n);

        private Writer Header(int tag, long n) =>
            Sized(tag, n < 1 << 8 ? 0 : n < 1 << 16 ? 1 : n < 1L << 32 ? 2 : 3, n);

        public Writer Nil() => Fixed(1, 0xc0);

        public Writer Bool(bool value) => Fixed(1, value ? 0xc3 : 0xc2);

        public Writer Number(long n) => n is >= -32 and < 0x80 ? Fixed(1, n) : n > 0 ? Header(0xcc, n) :
            Sized(0xd0, n >= sbyte.MinValue ? 0 : n >= short.MinValue ? 1 : n >= int.MinValue ? 2 : 3, n);

        /// <summary>Like JSON, it writes nil for a number that is not finite.</summary>
        public Writer Float(double x) =>
            double.IsFinite(x) ? Fixed(1, 0xcb).Fixed(8, BitConverter.DoubleToInt64Bits(x)) : Nil();

        public Writer String(string? value)
        {
            var length = Encoding.UTF8.GetByteCount(NotNull(value));
            Encoding.UTF8.GetBytes(value.AsSpan(),
                (length < 32 ? Fixed(1, 0xa0 | length) : Header(0xd9, length)).Grow(length));
            return this;
        }

        public Writer Bytes(ReadOnlySpan<byte> value) => Header(0xc4, value.Length).Raw(value);

        public Writer Id(Guid id) => Header(0xc4, 16).Uuid(id);

        private Writer Uuid(Guid id)
        {
            var bytes = Grow(16);
            _ = id.TryWriteBytes(bytes);
            StreamId.SwapOrder(bytes);
            return this;
        }

        public Writer Session(ulong session) => Header(0xc4, 8).Fixed(8, unchecked((long)session));

        public Writer Array(int n) =>
            n < 16 ? Fixed(1, 0x90 | n) : n < 1 << 16 ? Fixed(1, 0xdc).Fixed(2, n) : Fixed(1, 0xdd).Fixed(4, n);

        public Writer List<T>(IReadOnlyList<T> values, Func<Writer, T, Writer> element)
        {
            Array(NotNull(values).Count);
            for (var i = 0; i < values.Count; i++)
                element(this, values[i] ?? throw ThrongException.Invalid("a list contains null"));
            return this;
        }

        public Writer Stream(StreamId stream)
        {
            Array(2).Number((long)stream.Kind);
            if (stream.Kind is StreamKind.Room or StreamKind.Custom) return String(stream.Name);
            return stream.Kind == StreamKind.Direct ? Header(0xc4, 32).Uuid(stream.Id).Uuid(stream.Other)
                : Id(stream.Id);
        }

        public Writer Party(Guid id) => Stream(StreamId.Party(id));

        public Writer Status(string? status, bool? hidden) => hidden == true ? Bool(true) : String(status ?? "");

        /// <summary>Writes a msgpack map.</summary>
        public Writer Map(IReadOnlyDictionary<string, string>? values) => MapHeader(values?.Count ?? 0).Entries(values);

        public Writer MapHeader(int n) => n < 16 ? Fixed(1, 0x80 | n) : Fixed(1, 0xdf).Fixed(4, n);

        /// <summary>Writes an array of names and values in turn.</summary>
        public Writer Pairs(IReadOnlyDictionary<string, string>? values) =>
            Array(2 * (values?.Count ?? 0)).Entries(values);

        private Writer Entries(IReadOnlyDictionary<string, string>? values)
        {
            if (values == null) return this;
            foreach (var (key, value) in values.OrderBy(e => e.Key, StringComparer.Ordinal)) String(key).String(value);
            return this;
        }
    }
}
