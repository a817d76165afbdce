#nullable enable
using System;

namespace Throng
{
    /// <summary>The error of every failed call, except one that the game has cancelled.</summary>
    public sealed class ThrongException : Exception
    {
        public ThrongException(ErrorCode code, string message, Exception? cause = null) : base(message, cause) =>
            Code = code;

        public ErrorCode Code { get; }
        /// <summary>
        /// A stable name for the cause, from <see cref="Reasons"/>, or null. Compare it instead of the message.
        /// </summary>
        public string? Reason { get; internal set; }
        /// <summary>How long to wait before a retry, or zero if retrying will not help.</summary>
        public TimeSpan RetryAfter { get; internal set; }
        /// <summary>
        /// True if the request may have taken effect. If false, it had none, unless a script failed halfway.
        /// </summary>
        public bool OutcomeUnknown { get; internal set; }
        /// <summary>True if the game's server code raised the error.</summary>
        public bool FromScript { get; internal set; }
        /// <summary>The number of the reason for which the server closed the connection, or 0.</summary>
        public int Goodbye { get; internal set; }
        /// <summary>Identifies the request in the server's log. Empty if the server did not answer.</summary>
        public string Trace { get; internal set; } = "";
        /// <summary>The text that the handler of an ended match has set with matchResult, or null.</summary>
        public string? Result { get; internal set; }

        /// <summary>True if trying again later, or on another node, may succeed.</summary>
        internal bool Transient => Goodbye != 0 ? Goodbye < 2000 : RetryAfter > TimeSpan.Zero ||
            Code is ErrorCode.Unavailable or ErrorCode.DeadlineExceeded or ErrorCode.Aborted or ErrorCode.Internal;

        internal ThrongException With(string message, bool outcomeUnknown) => new(Code, message, InnerException)
        { Reason = Reason, RetryAfter = RetryAfter, OutcomeUnknown = outcomeUnknown, Goodbye = Goodbye };

        internal static ThrongException Invalid(string message) => new(ErrorCode.InvalidArgument, message);

        internal static ThrongException Unavailable(string message, Exception? cause = null) =>
            new(ErrorCode.Unavailable, message, cause) { RetryAfter = TimeSpan.FromMilliseconds(100) };

        internal static ThrongException Of(Exception e) => e as ThrongException ??
            new(e is OperationCanceledException ? ErrorCode.Cancelled : ErrorCode.Internal, e.Message, e);
    }

    /// <summary>The error of a request whose cancellation token has fired.</summary>
    public sealed class RequestCanceledException : OperationCanceledException
    {
        internal RequestCanceledException(bool outcomeUnknown, System.Threading.CancellationToken token)
            : base("the request was cancelled", token) => OutcomeUnknown = outcomeUnknown;

        /// <summary>True if the request was already sent, and may still take effect.</summary>
        public bool OutcomeUnknown { get; }
    }
}
