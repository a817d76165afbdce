#nullable enable
using System;
using System.Collections;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;

namespace Throng
{
    /// <summary>A named message from a match's handler.</summary>
    public sealed class MatchMessage
    {
        internal MatchMessage(string name, SharedValue data) => (Name, Data) = (name, data);

        public string Name { get; }
        public SharedValue Data { get; }
    }

    // This part of Match encodes and decodes named messages.
    public sealed partial class Match
    {
        private const long OpNamed = -4;
        private const int DepthMax = 30;

        private readonly KeptEvent<MatchMessage> _messages;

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
        public bool SendMessage(string name, object? data = null)
        {
            var w = new Writer().Field("the message's name").Array(2).String(name);
            return Send(OpNamed, Write(w, data, DepthMax).Written);
        }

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
            var taken = body is MatchDataEvent { OpCode: OpNamed, Sender: null } data && TakeNamed(data.Data);
            if (!taken) base.Receive(kind, body);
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
