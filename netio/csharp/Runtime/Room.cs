#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>A chat room, a direct chat or a group's chat.</summary>
    public sealed class Room : JoinedStream
    {
        private readonly Dictionary<long, long> _revisions = new();
        private readonly Alarm _retry = new();
        private Action<ChatMessage>? _received;
        private History? _log;
        private bool _fetching;
        private readonly KeptEvent<ChatSignalEvent> _signaled;

        internal Room(Client client, StreamId stream, JoinOptions? options) : base(client, stream, options) =>
            _signaled = new(Loop);

        /// <summary>
        /// Each message arrives once and in order, including this player's own. Messages wait until there is a handler.
        /// </summary>
        public event Action<ChatMessage>? Received
        {
            add => Loop.Run(() => { PumpLater(); return _received += value; });
            remove => Loop.Run(() => _received -= value);
        }
        /// <summary>
        /// A delivered message was edited or removed. If its Time is 0, only Seq, Content and Removed are set.
        /// </summary>
        public event Action<ChatMessage>? Changed;
        public event Action<ChatSignalEvent>? Signaled
        {
            add => _signaled.Add(value);
            remove => _signaled.Remove(value);
        }
        /// <summary>This many messages were skipped, because the server no longer stores them.</summary>
        public event Action<long>? Gone;
        /// <summary>
        /// The server was rolled back. Discard the messages after this seq, because their numbers will be used again.
        /// </summary>
        public event Action<long>? Reset;

        /// <summary>
        /// The last message that was delivered. Store it to continue from there in a later run of the game.
        /// </summary>
        public (long Seq, long Time) Position => Loop.Run(() => _log!.Position);

        /// <summary>
        /// Stores a message and delivers it to all members. Messages from one client keep their order.
        /// </summary>
        public async Task<ChatSendReply> SendAsync(string content, CancellationToken cancel = default)
        {
            CheckOpen();
            return await Client.Chat.SendAsync(Stream, content, cancel).ConfigureAwait(false);
        }

        /// <summary>Replaces the content of one of this player's recent messages.</summary>
        public Task UpdateAsync(long seq, string content, CancellationToken cancel = default) =>
            Client.Chat.UpdateAsync(Stream, seq, content, cancel: cancel);

        /// <summary>Removes the content of one of this player's recent messages.</summary>
        public Task RemoveAsync(long seq, CancellationToken cancel = default) =>
            Client.Chat.RemoveAsync(Stream, seq, cancel: cancel);

        /// <summary>
        /// Sends something that is not stored, such as "is typing", to the members who are connected.
        /// </summary>
        public Task SignalAsync(string content, CancellationToken cancel = default) =>
            Client.Chat.SignalAsync(Stream, content, cancel: cancel);

        /// <summary>
        /// Returns up to 100 stored messages, oldest first. They are the newest ones, or the last ones before a seq.
        /// </summary>
        public async Task<IReadOnlyList<ChatMessage>> HistoryAsync(long? before = null, int limit = 100,
            CancellationToken cancel = default) => before <= 1
            ? Array.Empty<ChatMessage>()
            : (await Client.Chat.HistoryAsync(Stream, before - 1, limit, true, cancel).ConfigureAwait(false)).Messages;

        private Task<ChatHistoryReply> Read(long from, bool backward = false, long? limit = null) =>
            Client.Own.Chat.HistoryAsync(Stream, from, limit, backward, Stop);

        private protected override async Task Refresh()
        {
            await Task.WhenAll(base.Refresh(), _log == null ? Start() : Task.CompletedTask);
            _ = Pump();
        }

        private async Task Start()
        {
            if (Options.After is { } after)
            {
                _log = new History(after, true);
                return;
            }
            var page = await Read(0, true, 1);
            var seq = Math.Max(Math.Max(page.Last - Options.History, page.First - 1), 0);
            _log = new History((seq, seq == page.Last && page.Messages.Count > 0 ? page.Messages[0].Time : 0), false);
            _log.Changes = page.Change;
        }

        private void PumpLater() => Loop.Post(_ => _ = Pump(), null);

        /// <summary>Delivers the messages that are ready, and fetches the missing ones.</summary>
        private async Task Pump()
        {
            if (_log is not { } log || !Drain(log) || _fetching) return;
            for (_fetching = true; Drain(log) && log.Behind && Present;)
            {
                var (epoch, from, check) = (Client.Epoch, log.From, log.Unchecked);
                log.Stale = false;
                try
                {
                    var page = await Read(from);
                    if (epoch != Client.Epoch) continue;
                    if (check && log.RolledBack(page)) await Rewind(log, page.Last);
                    else log.AddPage(from, page).ForEach(Change);
                    if (page.Last >= from || !Drain(log) || log.Stale || !log.Behind || log.From != from) continue;
                }
                catch (Exception e)
                {
                    log.Stale = true;
                    if (!IsClosed && !ThrongException.Of(e).Transient && epoch == Client.Epoch)
                        Client.ReportError(ThrongException.Of(e));
                }
                if (!IsClosed) await _retry.Wait(500); // the fetch made no progress
            }
            _fetching = false;
        }

        /// <summary>Delivers the messages that are ready, and reports whether the game wants more.</summary>
        private bool Drain(History log)
        {
            while (!IsClosed && _received != null)
            {
                var (message, gone) = log.Take();
                if (gone > 0) Loop.Raise(Gone, gone);
                else if (message == null) return true;
                else
                {
                    NoteRevision(message);
                    Loop.Raise(_received, message);
                }
            }
            return false;
        }

        /// <summary>Moves the position back to the last message that survived a rollback.</summary>
        private async Task Rewind(History log, long last)
        {
            var newest = log.Position.Time != 0 ? log.Position.Time : Client.SetBackAt != 0 ? Client.SetBackAt - 1
                : long.MaxValue;
            ChatMessage? kept = null;
            for (var from = Math.Min(last, log.Position.Seq); from > 0 && kept == null;)
            {
                var messages = (await Read(from, true)).Messages;
                kept = messages.LastOrDefault(message => message.Time <= newest);
                from = Math.Min(messages.Count > 0 ? messages[0].Seq : 0, from) - 1;
            }
            log.Position = (kept?.Seq ?? 0, kept?.Time ?? 0);
            log.Reconnected();
            _revisions.Clear();
            Loop.Raise(Reset, log.Position.Seq);
        }

        private void Change(ChatMessage message)
        {
            if (NoteRevision(message)) Loop.Raise(Changed, message);
        }

        /// <summary>Records a message's revision, and reports whether it is new.</summary>
        private bool NoteRevision(ChatMessage message)
        {
            if (message.Revision <= _revisions.GetValueOrDefault(message.Seq)) return false;
            _revisions[message.Seq] = message.Revision;
            if (_revisions.Count > History.Recent)
                _revisions.Remove(_revisions.OrderBy(entry => entry.Value).First().Key);
            return true;
        }

        internal override void Receive(PushKind kind, object body)
        {
            base.Receive(kind, body);
            if (body is ChatSignalEvent signal) _signaled.Raise(signal);
            if (_log == null) return;
            switch (body)
            {
                case ChatAtEvent at:
                    _log.Exists(at.Last);
                    if (at.Change > _log.Changes) _log.Missed();
                    break;
                case PresenceEnteredEvent entered:
                    _log.Exists(entered.Last);
                    break;
                case ChatMessageEvent { Message: var message } when kind == PushKind.ChatChanged:
                    if (message.Revision == _log.Changes + 1) _log.Changes++;
                    if (message.Seq > _log.Position.Seq) _log.Add(message);
                    else Change(message);
                    break;
                case ChatMessageEvent { Message: var message }:
                    _log.Add(message);
                    break;
                default:
                    return;
            }
            _ = Pump();
        }

        internal override void Reconnected(bool present, bool resumed)
        {
            _log?.Reconnected();
            if (!resumed) _revisions.Clear();
            base.Reconnected(present, resumed);
        }

        internal override void Missed()
        {
            base.Missed();
            _log?.Missed();
            _retry.Ring();
            PumpLater(); // not while the client is still updating its other streams
        }
    }
}
