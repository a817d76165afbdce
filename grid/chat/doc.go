// Package chat implements chat messages for rooms, groups and direct conversations. A game joins a
// room through netio/client, which delivers each message once and in order:
//
//	room, err := player.Join(ctx, "lobby", client.JoinOptions{Status: "Ada"})
//	if err != nil {
//		log.Fatal(err)
//	}
//	if _, err := room.Send(ctx, "hello"); err != nil {
//		log.Fatal(err)
//	}
//	for {
//		event, err := room.Next(ctx)
//		if err != nil {
//			break // the room was left, or the client closed
//		}
//		if event.Kind == client.MessageSent {
//			fmt.Println(event.Message.Seq, event.Message.Content)
//		}
//	}
//
// Most games need only Message, HistoryReply and limits such as ContentBytesMax from this package.
// Client.Room addresses a room by name and builds the requests.
//
// # Channels
//
// A channel stores the messages of a stream, numbered from 1 without gaps. The newest messages,
// called the tail, are in memory. If the cluster has an archive, it stores all messages. Otherwise
// a message is lost when it leaves the tail. Changes (updates and removals) are also numbered per
// channel, and a message's revision is the number of its latest change. A signal is relayed to the
// sessions on the stream and never stored.
//
// # Request flow
//
//	client     XRequest.Append    encodes the request
//	edge       Op.Accept          validates it; adds the caller and whether there is an archive
//	slot       Channels.Apply     validates again, executes, replies and pushes
//	           Channels.Query     replies from the tail, or in part with grid.ErrPartial
//	worker     Op.Complete        reads the rest of the page from the archive
//	archiver   Channels.Backlog   → Archive.Store → KindArchived through the log
//	client     DecodeXReply, DecodeXEvent → Reader → messages, once and in order
//
// A slot's state is a copy-on-write map from key to channel, and a tail is a slice of encoded
// messages. When archiving falls behind, older messages are spilled to disk, if one is available
// (tail.go).
//
// # Invariants
//
//	I1  Apply depends only on the state, the logical time, the stream's members and the body.
//	    The same commands produce the same replies and the same bytes from Encode,
//	    regardless of clones, snapshots and restores.
//	I2  A command that fails has changed nothing.
//	I3  A clone never changes. Encoded messages are immutable. A tail from an older generation
//	    is copied before its elements are overwritten. Appending needs no copy, because clones
//	    do not read past their own end. The spilled part is replaced as a whole.
//	I4  A tail is never empty and has no gaps. It exceeds TailMessages or its target size only
//	    to retain unarchived data: messages in (messages.done, messages.wanted] and changes
//	    in (changed.done, changed.wanted].
//	I5  With archiving enabled, a message is durable in the archive before it leaves the tail.
//	    A page read first from the tail and then from the archive has no gaps or duplicates.
//	I6  A removed message stays removed.
//	I7  Spilling and memory layout have no observable effect. Encode lists channels by key,
//	    so equal states produce equal bytes.
//
// # Archiving
//
// To keep the state deterministic, each command states whether the cluster has an archive. When
// archiving is turned off, unarchived messages may drop out of the tail. When it is turned on,
// everything still in the tail is archived.
//
// A backend may change a message that exists only in the archive. The slot stores such a change,
// called an amendment, until it is archived, and applies it to reads in the meantime. The slot
// cannot tell whether the archived message was removed. In that case an update is accepted and
// pushed, but has no effect (I6).
//
// # Eviction
//
// An idle, archived channel without members leaves memory, and one with members shrinks to its
// newest few messages (evict.go). The slot keeps only a fixed-size filter of the evicted keys. A
// write to a key that matches the filter makes the leader load the channel and repeat the write
// (load.go). Reads go to the archive and load nothing.
//
// An import from Nakama writes messages directly to the archive, and marks their channels as
// evicted (imported.go).
//
// # Expiry
//
// Package retention removes old messages from the start of a channel (expire.go). The newest
// message stays as a placeholder, so that its number is never used again.
//
// # Shadow bans
//
// A message from a shadow-banned player is permanently flagged as shadowed. Other players see
// neither its text nor its sender in pushes, history or changes (shadow.go). Commands carry the
// sender's flag, and queries identify the reader. The slot does not know the flag of a message that
// exists only in the archive, so a backend's update to such a message is pushed to everyone.
//
// # Tail size
//
// The target size is configurable, but Apply cannot read the configuration (I1). Each send command
// therefore carries the size, unless it is the default, TailBytes. The channel stores it for use
// when messages are archived or changed. A lower value trims the tail on the next send. A higher
// value lets the tail grow, but nothing is loaded back from the archive.
//
// # Concurrency, failure and limits
//
// The slot's lock guards Channels. It admits one Apply or Clone, or any number of Query, Pending
// and Backlog calls. A clone or a Reader is owned by its caller. Requests are rejected with a
// *fault.Error written for the game's developer. An archive outage loses nothing: a tail grows to
// TailBytesMax, and then the channel rejects messages with RESOURCE_EXHAUSTED. Bodies and snapshots
// may come from files or peers, so they are validated like client input. They cannot cause a panic,
// or allocations out of proportion to their size. The limits are in settings.go.
//
// A channel uses about 240 bytes, and each message in its tail about 90 plus its content.
package chat
