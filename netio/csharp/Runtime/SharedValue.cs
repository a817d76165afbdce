#nullable enable
using System;
using System.Collections;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;

namespace Throng
{
    /// <summary>The JSON type of a shared value.</summary>
    public enum SharedKind { Missing, Null, Bool, Number, Text, Map, List }

    /// <summary>
    /// A value in a match's shared state. It is updated in place for as long as its key exists, so a game may keep it.
    /// Reading never throws: a missing value, or one of another kind, gives 0, false, "" or no members.
    /// </summary>
    public sealed class SharedValue : IEnumerable<SharedValue>
    {
        internal static readonly List<SharedValue> None = new();
        private static readonly SharedValue Missing = new("");

        internal List<SharedValue> Members = None; // in the server's order
        internal Dictionary<string, SharedValue>? ByKey; // only in a map
        internal long ChangedIn, TakenIn; // passes of Patch
        internal Motion? Motion; // set once the game has smoothed this value

        internal SharedValue(string key) => Key = key;

        /// <summary>Its key in its map, or its index in its list.</summary>
        public string Key { get; }
        public SharedKind Kind { get; internal set; }
        /// <summary>False if the value is missing or null.</summary>
        public bool Exists => Kind > SharedKind.Null;
        public bool Bool { get; internal set; }
        public string Text { get; internal set; } = "";
#pragma warning disable CA1720 // these properties are named for their types
        public double Double { get; internal set; }
        public float Float => (float)Double;
        public int Int => (int)Math.Clamp(Double, int.MinValue, int.MaxValue);
        public long Long => (long)Double;
#pragma warning restore CA1720
        /// <summary>The number of members of a map or list.</summary>
        public int Count => Members.Count;

        public SharedValue this[string key] => ByKey != null && ByKey.TryGetValue(key, out var v) ? v : Missing;
        public SharedValue this[int index] => index >= 0 && index < Count ? Members[index] : Missing;

        public List<SharedValue>.Enumerator GetEnumerator() => Members.GetEnumerator();
        IEnumerator<SharedValue> IEnumerable<SharedValue>.GetEnumerator() => GetEnumerator();
        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        /// <summary>Returns the value as JSON.</summary>
        public override string ToString() => Kind switch
        {
            SharedKind.Bool => Bool ? "true" : "false",
            SharedKind.Number => Double.ToString("R", CultureInfo.InvariantCulture),
            SharedKind.Text => Json.Quote(Text)!,
            SharedKind.Map => Json.Object(Members.Select(m => (m.Key, (string?)m.ToString()))),
            SharedKind.List => $"[{string.Join(",", Members)}]",
            _ => "null",
        };
    }

    /// <summary>Reports the changes of one collection, for Match.Each.</summary>
    internal sealed class Watcher : IDisposable
    {
        private readonly Match _match;
        private readonly Func<SharedValue, SharedValue> _select;
        private readonly Action<SharedValue>? _add, _change, _remove;
        private readonly Dictionary<SharedValue, long> _reported = new(); // the ChangedIn of each member
        private readonly HashSet<SharedValue> _present = new();
        private readonly Stack<SharedValue> _gone = new();
        private (SharedValue?, long) _done;

        public Watcher(Match match, Func<SharedValue, SharedValue> select, Action<SharedValue>? add,
            Action<SharedValue>? change, Action<SharedValue>? remove)
        {
            (_match, _select, _add, _change, _remove) = (match, select, add, change, remove);
            match.SharedChanged += Update;
        }

        public void Dispose() => _match.SharedChanged -= Update;

        // If a callback throws, the next update reports the rest.
        private void Update(SharedValue root)
        {
            var collection = _select(root);
            if (_done == (collection, collection.ChangedIn)) return;
            _present.Clear();
            foreach (var member in collection) _present.Add(member);
            foreach (var member in _reported.Keys) if (!_present.Contains(member)) _gone.Push(member);
            while (_gone.TryPop(out var member)) if (_reported.Remove(member)) _remove?.Invoke(member);
            foreach (var member in collection)
            {
                var known = _reported.TryGetValue(member, out var version);
                if (known && version == member.ChangedIn) continue;
                _reported[member] = member.ChangedIn;
                (known ? _change : _add)?.Invoke(member);
            }
            _done = (collection, collection.ChangedIn);
        }
    }
}
