#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;

namespace Throng
{
    /// <summary>
    /// Orders a room's messages and finds the gaps, as "Each message once, and in order" in docs/protocol.md specifies.
    /// </summary>
    internal sealed class History
    {
        /// <summary>The most messages that wait behind a gap. Later ones are fetched again.</summary>
        private const int AheadMax = 512;
        /// <summary>
        /// The number of delivered messages that are read again to find the changes whose pushes were lost.
        /// </summary>
        public const int Recent = 256;

        private readonly Dictionary<long, ChatMessage> _ahead = new();
        private long _known; // the highest seq that is known to exist
        private long _complete; // up to this seq, a message that is not buffered is gone
        private (long From, long To, long Change)? _reread; // the pass that finds lost changes

        public History((long Seq, long Time) position, bool stored) =>
            (Position, Unchecked) = (position, stored && position.Seq > 0);

        /// <summary>The last delivered message. Its time is 0 if unknown.</summary>
        public (long Seq, long Time) Position { get; set; }
        /// <summary>Messages may exist that no push has announced.</summary>
        public bool Stale { get; set; } = true;
        /// <summary>The position must be compared with the server's messages before anything is delivered.</summary>
        public bool Unchecked { get; private set; }
        /// <summary>True if a page must be fetched. Take all ready messages first.</summary>
        public bool Behind => Unchecked || Stale || _known > Position.Seq || _reread != null;
        /// <summary>No edit or removal up to this revision is missing.</summary>
        public long Changes { get; set; }
        /// <summary>The seq at which the next page must start.</summary>
        public long From => Unchecked ? Position.Seq : _reread?.From ?? Position.Seq + 1;

        /// <summary>
        /// Records that pushes may have been lost, also of changes to the pages that were just read again.
        /// </summary>
        public void Missed()
        {
            Stale = true;
            _reread = null;
        }

        /// <summary>Forgets everything but the position, which a rollback may have invalidated too.</summary>
        public void Reconnected()
        {
            _ahead.Clear();
            _known = _complete = 0;
            Unchecked = Position.Seq > 0;
            Missed();
        }

        public void Exists(long seq) => _known = Math.Max(_known, seq);

        /// <summary>Buffers a new or changed message. A change whose time is 0 has only the new content.</summary>
        public void Add(ChatMessage message, int limit = AheadMax)
        {
            if (message.Seq <= Position.Seq) return;
            Exists(message.Seq);
            if (!_ahead.TryGetValue(message.Seq, out var buffered))
            {
                if (message.Time != 0 && _ahead.Count < limit) _ahead[message.Seq] = message;
            }
            else if (message.Revision <= buffered.Revision) return;
            else if (message.Time != 0) _ahead[message.Seq] = message;
            else (buffered.Revision, buffered.Content, buffered.Removed) =
                (message.Revision, message.Content, message.Removed);
        }

        /// <summary>
        /// Reports whether a page that starts at the position shows that the server has lost the delivered messages.
        /// </summary>
        public bool RolledBack(ChatHistoryReply page) => page.Last < Position.Seq ||
            page.Messages.Count > 0 && page.Messages[0].Seq == Position.Seq && Position.Time != 0 &&
                page.Messages[0].Time != Position.Time;

        /// <summary>
        /// Adds a page that starts no later than the next message, and returns the delivered ones that may have changed.
        /// </summary>
        public List<ChatMessage> AddPage(long from, ChatHistoryReply page)
        {
            var changed = page.Messages.Where(m => m.Seq <= Position.Seq && m.Revision > Changes).ToList();
            Unchecked = false;
            Exists(page.Last);
            foreach (var message in page.Messages) Add(message, int.MaxValue);
            _complete = page.Messages.Count > 0 ? page.Messages[^1].Seq : page.Last;
            ContinueReread(from, page);
            return changed;
        }

        private void ContinueReread(long from, ChatHistoryReply page)
        {
            if (_reread is not { } pass)
            {
                if (page.Change > Changes) _reread = (Math.Max(Position.Seq - Recent, 0) + 1, page.Last, page.Change);
                else Changes = page.Change; // which is lower after a rollback
            }
            else if (pass.From == from)
            {
                _reread = (_complete + 1, pass.To, pass.Change);
                if (_complete < pass.To && _complete >= from) return;
                Changes = pass.Change;
                _reread = null;
            }
        }

        /// <summary>
        /// Returns the next message, or the number of messages to skip because they are gone, or neither.
        /// </summary>
        public (ChatMessage? Message, long Gone) Take()
        {
            var next = Position.Seq + 1;
            if (!Unchecked && _ahead.Remove(next, out var message))
            {
                Position = (next, message.Time);
                return (message, 0);
            }
            if (Unchecked || next > _complete) return (null, 0);
            Position = (_ahead.Keys.Append(_complete + 1).Min() - 1, 0);
            return (null, Position.Seq + 1 - next);
        }
    }
}
