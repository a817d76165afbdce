#nullable enable
using System;
using System.Collections;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>A named message from a match's handler.</summary>
    public sealed class MatchMessage
    {
        internal MatchMessage(string name, SharedValue data) => (Name, Data) = (name, data);

        public string Name { get; }
        public SharedValue Data { get; }
    }

    // This part of Match handles named messages and calls.
    public sealed partial class Match
    {
        private const long OpNamed = -4;
        private const long OpResumed = -1; // the match has resumed from a checkpoint
        internal const int DepthMax = 30;

        private readonly KeptEvent<MatchMessage> _messages;

        internal MatchCalls Calls { get; }

        /// <summary>The handler has sent a named message. Up to 1,024 wait for the first event handler.</summary>
        public event Action<MatchMessage>? MessageReceived
        {
            add => _messages.Add(value);
            remove => _messages.Remove(value);
        }

        /// <summary>
        /// Sends a named message to the handler. Like other data, it is not queued or resent. If the handler rejects
        /// it, the client raises Error.
        /// </summary>
        /// <param name="name">The message's name.</param>
        /// <param name="data">Null, a bool, a number or a string, or a list or dictionary of those.</param>
        public bool SendMessage(string name, object? data = null) => Send(OpNamed, Encode(name, data).Written);

        /// <summary>
        /// Sends a named message to a handler from defineMatch, and returns the result of the message's function.
        /// Shared then shows the call's effect. Calls apply once and in order, also across reconnects and failovers,
        /// and wait while the client is offline.
        /// </summary>
        /// <remarks>
        /// If the handler rejects the call, the error is InvalidArgument with the handler's text. The call also fails
        /// after Options.Timeout and when the match closes, with OutcomeUnknown if it was sent.
        /// </remarks>
        /// <param name="name">The message's name.</param>
        /// <param name="data">As for SendMessage.</param>
        /// <param name="cancel">Stops waiting. A call that was already sent may still take effect.</param>
        public Task<SharedValue> CallAsync(string name, object? data = null, CancellationToken cancel = default) =>
            Loop.Run(async () =>
            {
                CheckOpen();
                CheckPlayer("make calls");
                return await Calls.Add(name, Encode(name, data), cancel);
            });

        private static Writer Encode(string name, object? data) =>
            Write(new Writer().Field("the message's name").Array(2).String(name), data, DepthMax);

        private static Writer Write(Writer w, object? value, int depth) => value switch
        {
            null => w.Nil(),
            bool b => w.Bool(b),
            string or char or Guid => w.String(value.ToString()),
            float or double or decimal => w.Float(Convert.ToDouble(value, CultureInfo.InvariantCulture)),
            sbyte or byte or short or ushort or int or uint or long or Enum =>
                w.Number(Convert.ToInt64(value, CultureInfo.InvariantCulture)),
            byte[] bytes => w.Bytes(bytes),
            IEnumerable when depth == 0 => throw ThrongException.Invalid(
                $"the message's data contains itself, or is nested more than {DepthMax} levels deep"),
            IDictionary map => WriteMap(w, map, depth - 1),
            IEnumerable list and not SharedValue => WriteList(w, list.Cast<object?>().ToList(), depth - 1),
            _ => throw ThrongException.Invalid($"a message cannot hold a {value.GetType()}: use a dictionary"),
        };

        private static Writer WriteMap(Writer w, IDictionary map, int depth)
        {
            w.MapHeader(map.Count);
            foreach (DictionaryEntry entry in map)
                Write(w.String(Convert.ToString(entry.Key, CultureInfo.InvariantCulture)), entry.Value, depth);
            return w;
        }

        private static Writer WriteList(Writer w, List<object?> items, int depth)
        {
            w.Array(items.Count);
            foreach (var item in items) Write(w, item, depth);
            return w;
        }

        internal override void Receive(PushKind kind, object body)
        {
            if (body is MatchDataEvent answer && Calls.Take(answer)) return;
            if (body is MatchDataEvent { OpCode: OpNamed, Sender: null } data && TakeNamed(data.Data)) return;
            base.Receive(kind, body);
            if (Opened && body is PresenceEnteredEvent or MatchDataEvent { OpCode: OpResumed }) Calls.Resend();
        }

        internal override void Missed()
        {
            base.Missed();
            Calls.Resend();
        }

        internal override void End(ThrongException reason, bool requested = false)
        {
            Calls.End(reason);
            base.End(reason, requested);
        }

        /// <summary>Returns false for other data, because a game may use the op code for its own.</summary>
        private bool TakeNamed(byte[] data)
        {
            SharedValue fields;
            try { fields = new Reader().Reset(data, 0, data.Length).Value("", DepthMax + 1); }
            catch (ThrongException) { return false; }
            if (fields.Kind != SharedKind.List || fields[0].Kind != SharedKind.Text) return false;
            var name = fields[0].Text;
            if (fields[2].Kind != SharedKind.Text) _messages.Raise(new(name, fields[1]));
            else
                Client.ReportError(ThrongException.Invalid(
                    $"the match has rejected the message {Json.Quote(name)}: {fields[2].Text}"));
            return true;
        }
    }
}
