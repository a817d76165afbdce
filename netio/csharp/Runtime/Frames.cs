#nullable enable
using System;
using System.Buffers.Binary;

namespace Throng
{
    /// <summary>
    /// The frame header, and the messages that concern the connection. docs/protocol.md specifies them.
    /// </summary>
    internal static class Frames
    {
        public const int Hello = 0x0001, Goodbye = 0x0002, Ping = 0x0003, Missed = 0x0004, Move = 0x0006;
        public const int Follow = 0x0303, Unfollow = 0x0304, MatchSend = 0x0C01;
        public const int Reply = 1, Error = 2, NoReply = 4;
        public const int HeaderBytes = 12, BytesMax = 16 << 20;
        public const int Maintenance = 1008, HelloExpected = 2001, SessionEnded = 2005, SessionReplaced = 2006,
            Outdated = 2007;
        public const int Moved = 1009;
        private const int Version = 1;

        /// <summary>Empties the writer, and starts a frame in it.</summary>
        public static Writer Begin(this Writer w, int kind, int flags, uint id)
        {
            w.Length = 0;
            return w.Fixed(4, 0).Fixed(2, kind).Fixed(2, flags).Fixed(4, id);
        }

        public static ReadOnlySpan<byte> End(this Writer w)
        {
            BinaryPrimitives.WriteInt32BigEndian(w.Written, w.Length - 4);
            return w.Written;
        }

        public static byte[] HelloFrame(string provider, string credential, byte[] nonce, byte[]? resume,
            bool reconnects, string? gameVersion, Moving moving, bool rejoins = false)
        {
            var w = new Writer().Begin(Hello, 0, 1).Array(13);
            w.Number(Version).Number(Version);
            w.String(provider).Field("the login").String(credential).Bytes(nonce).String("throng-csharp");
            (resume == null ? w.Nil() : w.Bytes(resume)).Bool(true).Bool(reconnects);
            w.String(gameVersion ?? "").Bool(moving != Moving.Never);
            w.Bool(moving == Moving.Now).Bool(rejoins);
            return w.End().ToArray();
        }

        private static TimeSpan Delay(Reader r) => TimeSpan.FromMilliseconds(Math.Clamp(r.Number(), 0, int.MaxValue));

        public static ThrongException ReadError(Reader r, string trace = "")
        {
            var n = r.Array(4);
            return new((ErrorCode)r.Number(), r.String())
            {
                RetryAfter = Delay(r),
                OutcomeUnknown = r.Bool(),
                FromScript = n > 4 && r.Bool(),
                Reason = n > 5 ? r.String() : null,
                Trace = trace,
            };
        }

        public static ThrongException ReadGoodbye(Reader r)
        {
            r.Array(3);
            var number = (int)r.Number();
            var code = Reasons.OfGoodbye(number) ??
                (number < 2000 ? ErrorCode.Unavailable : ErrorCode.FailedPrecondition);
            var reason = number == SessionReplaced ? Reasons.SessionReplaced
                : number == SessionEnded ? Reasons.SessionEnded
                : number == Maintenance ? Reasons.GameClosed : number == Outdated ? Reasons.GameOutdated : null;
            return new(code, r.String()) { Goodbye = number, Reason = reason, RetryAfter = Delay(r) };
        }
    }

    /// <summary>Whether a hello declines offers to move, asks for them, or accepts one.</summary>
    internal enum Moving { Never, IfOffered, Now }

    /// <summary>The reply to hello.</summary>
    internal sealed class Welcome
    {
        public readonly Guid User;
        public readonly long RequestsMax, FrameBytesMax, SetBackAt;
        public readonly ulong Session, Trace;
        public readonly byte[] Resume;
        public readonly bool Resumed;
        public readonly StreamId[] Streams;

        public Welcome(Reader r)
        {
            var n = r.Array(11);
            r.Skip(1); // the version
            (User, RequestsMax, FrameBytesMax) = (r.Id(), Math.Max(r.Number(), 1), r.Number());
            r.Skip(1); // the server's name
            (Session, Resume, Resumed, Streams) = (r.Session(), r.Bytes(), r.Bool(), r.List(static r => r.Stream()));
            r.Skip(1); // tokens, for a kind of login that this SDK does not use
            (Trace, SetBackAt) = (r.Session(), n > 11 ? r.Number() : 0);
        }
    }
}
