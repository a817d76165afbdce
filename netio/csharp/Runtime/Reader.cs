#nullable enable
using System;
using System.Collections.Generic;
using System.Globalization;
using System.Text;

namespace Throng
{
    /// <summary>What happened to the sender of a system message in a group's chat.</summary>
    public enum Note { Joined = 3, Added, Left, Kicked, Promoted, Banned, Demoted }

    /// <summary>Decodes msgpack values. A method throws if the next value is truncated or has another type.</summary>
    internal sealed class Reader
    {
        private byte[] _input = System.Array.Empty<byte>();
        private int _end;

        public int At { get; set; }

        public Reader Reset(byte[] input, int at, int end)
        {
            (_input, At, _end) = (input, at, end);
            return this;
        }

        private static ThrongException Malformed(string wanted) =>
            new(ErrorCode.Internal, $"the server sent a malformed frame: expected {wanted}");

        private ReadOnlySpan<byte> Take(long count)
        {
            if (count > _end - At) throw Malformed("more bytes");
            At += (int)count;
            return _input.AsSpan(At - (int)count, (int)count);
        }

        private int Peek() => At < _end ? _input[At] : throw Malformed("more bytes");

        private int Tag() => At < _end ? _input[At++] : throw Malformed("more bytes");

        /// <summary>Reads a big-endian number.</summary>
        public long Fixed(int size)
        {
            long value = 0;
            foreach (var b in Take(size)) value = value << 8 | b;
            return value;
        }

        /// <summary>Consumes the next value if it is nil.</summary>
        public bool Nil() => Peek() == 0xc0 && Tag() > 0;

        public bool Bool() => Tag() switch { 0xc2 => false, 0xc3 => true, _ => throw Malformed("a boolean") };

        public long Number()
        {
            var tag = Tag();
            if (tag is < 0x80 or >= 0xe0) return unchecked((sbyte)tag);
            if (tag is < 0xcc or > 0xd3) throw Malformed("an integer");
            var size = 1 << (tag & 3);
            var shift = tag >= 0xd0 ? 64 - 8 * size : 0;
            return Fixed(size) << shift >> shift;
        }

        public string String() => Encoding.UTF8.GetString(Take(Tag() switch
        {
            var tag and >= 0xa0 and <= 0xbf => tag & 31,
            var tag and >= 0xd9 and <= 0xdb => Fixed(1 << (tag - 0xd9)),
            _ => throw Malformed("a string"),
        }));

        public ReadOnlySpan<byte> Binary(long wanted = -1)
        {
            var length = Tag() is var tag and >= 0xc4 and <= 0xc6 ? Fixed(1 << (tag - 0xc4)) : throw Malformed("bytes");
            return wanted < 0 || length == wanted ? Take(length) : throw Malformed("an id");
        }

        public byte[] Bytes() => Binary().ToArray();

        public Guid Id() => ToGuid(Binary(16));

        private static Guid ToGuid(ReadOnlySpan<byte> uuid)
        {
            Span<byte> bytes = stackalloc byte[16];
            uuid.CopyTo(bytes);
            StreamId.SwapOrder(bytes);
            return new Guid(bytes);
        }

        public ulong Session() => System.Buffers.Binary.BinaryPrimitives.ReadUInt64BigEndian(Binary(8));

        /// <summary>
        /// Reads the header of an array that must have at least this many elements, and returns its length.
        /// </summary>
        public int Array(int least = 0)
        {
            var tag = Tag();
            var length = tag >> 4 == 9 ? tag & 15 : tag is 0xdc or 0xdd ? Fixed(2 << (tag & 1))
                : throw Malformed("an array");
            return length >= least && length <= _end - At ? (int)length : throw Malformed("another number of elements");
        }

        public T[] List<T>(Func<Reader, T> element)
        {
            var length = Array();
            var list = length == 0 ? System.Array.Empty<T>() : new T[length];
            for (var i = 0; i < length; i++) list[i] = element(this);
            return list;
        }

        /// <summary>Reads a game's own value. Bytes become base64 text.</summary>
        public SharedValue Value(string key, int depth) => Peek() switch
        {
            _ when depth < 0 => throw Malformed("less nesting"),
            _ when Nil() => new(key) { Kind = SharedKind.Null },
            0xc2 or 0xc3 => new(key) { Kind = SharedKind.Bool, Bool = Bool() },
            0xca or 0xcb => new(key) { Kind = SharedKind.Number, Double = Float() },
            >= 0xa0 and <= 0xbf or >= 0xd9 and <= 0xdb => new(key) { Kind = SharedKind.Text, Text = String() },
            >= 0xc4 and <= 0xc6 => new(key) { Kind = SharedKind.Text, Text = Convert.ToBase64String(Binary()) },
            >= 0x90 and <= 0x9f or 0xdc or 0xdd => ListValue(key, depth - 1),
            >= 0x80 and <= 0x8f or 0xde or 0xdf => MapValue(key, depth - 1),
            _ => new(key) { Kind = SharedKind.Number, Double = Number() },
        };

        private double Float() => Tag() == 0xca
            ? BitConverter.Int32BitsToSingle(unchecked((int)Fixed(4)))
            : BitConverter.Int64BitsToDouble(Fixed(8));

        private SharedValue ListValue(string key, int depth)
        {
            var list = new SharedValue(key) { Kind = SharedKind.List, Members = new() };
            var count = Array();
            for (var i = 0; i < count; i++) list.Members.Add(Value(i.ToString(CultureInfo.InvariantCulture), depth));
            return list;
        }

        private SharedValue MapValue(string key, int depth)
        {
            var map = new SharedValue(key) { Kind = SharedKind.Map, Members = new(), ByKey = new() };
            var tag = Tag();
            for (var left = tag >> 4 == 8 ? tag & 15 : Fixed(2 << (tag & 1)); left > 0; left--)
            {
                var name = Value("", 0);
                var member = Value(name.Kind == SharedKind.Text ? name.Text : name.ToString(), depth);
                map.Members.Add(member);
                map.ByKey[member.Key] = member;
            }
            return map;
        }

        /// <summary>Skips values of any type, such as the fields that a newer server has added.</summary>
        public void Skip(long count)
        {
            for (; count > 0; count--)
            {
                var tag = Tag();
                if (tag is < 0x80 or >= 0xe0 or 0xc0 or 0xc2 or 0xc3) continue;
                if (tag < 0x90) count += 2 * (tag & 15);
                else if (tag < 0xa0) count += tag & 15;
                else if (tag < 0xc0) Take(tag & 31);
                else if (tag == 0xc1) throw Malformed("a value");
                else if (tag <= 0xc6) Take(Fixed(1 << (tag - 0xc4)));
                else if (tag <= 0xc9) Take(Fixed(1 << (tag - 0xc7)) + 1);
                else if (tag <= 0xd3) Take(1 << (tag & 3));
                else if (tag <= 0xd8) Take((1 << (tag - 0xd4)) + 1);
                else if (tag <= 0xdb) Take(Fixed(1 << (tag - 0xd9)));
                else count += Fixed(2 << (tag & 1)) * (tag <= 0xdd ? 1 : 2);
            }
        }

        public StreamId Stream()
        {
            var n = Array(2);
            var stream = new StreamId((StreamKind)Number());
            if (stream.Kind is StreamKind.Room or StreamKind.Custom) stream = new(stream.Kind, String());
            else if (stream.Kind is < StreamKind.Status or > StreamKind.Party) Skip(1);
            else if (stream.Kind != StreamKind.Direct) stream = new(stream.Kind, id: Id());
            else stream = new(stream.Kind, null, ToGuid(Binary(32)[..16]), ToGuid(_input.AsSpan(At - 16, 16)));
            Skip(n - 2);
            return stream;
        }

        public Guid Party() => Stream().Id;

        public (string Username, string DisplayName) Names()
        {
            if (Nil()) return ("", "");
            if (Peek() >> 4 != 9) return (String(), "");
            var (n, names) = (Array(2), (String(), String()));
            Skip(n - 2);
            return names;
        }

        public (string Content, bool Removed, Note? Note) Content() =>
            Nil() ? ("", true, null) : Peek() >= 0x80 ? (String(), false, null) : ("", false, (Note?)Number());

        public Dictionary<string, long> Amounts()
        {
            var amounts = new Dictionary<string, long>();
            for (var left = Array(); left > 0; left--)
            {
                var n = Array(2);
                amounts[String()] = Number();
                Skip(n - 2);
            }
            return amounts;
        }
    }
}
