package grid

import "context"

// Archive stores numbered messages, such as chat history, that features have evicted from memory.
// It is backed by record tables and has at most one row per (Key, Seq). Its methods only add or
// replace rows, but package retention may delete a key's oldest ones.
//
// Store is called by the archiver in package shard/host, and Read by the workers that run
// Op.Complete. Both methods may block and are safe for concurrent use.
type Archive interface {
	// Store writes rows and returns nil only when all of them are durable. After an error, any
	// subset may have been stored.
	//
	// A row replaces only a row with a lower revision, and the comparison and write must be atomic.
	// Independent archivers may therefore send rows twice, late or out of order. Store may retain
	// the keys and messages, which are immutable.
	Store(rows []ArchiveRow) error

	// Read passes the rows in the range to the callback, until r.Limit is reached or the callback
	// returns false. The message is valid only during the callback. Read sees all rows that were
	// durable when it started, and may see later ones.
	Read(key string, r ArchiveRange, each func(seq uint64, message []byte) bool) error

	// Sent returns a page of the messages that a user sent. Pass a nil cursor for the first page.
	// next is nil after the last page; an empty page need not be the last.
	Sent(ctx context.Context, user ID, after []byte) (rows []ArchiveRow, next []byte, err error)

	// DeleteUser permanently erases the content and sender of all of a user's messages.
	DeleteUser(ctx context.Context, user ID) error
}

// ArchiveRow is one message for the archive.
type ArchiveRow struct {
	Key      string // identifies the message sequence, such as a chat channel's stream key
	Seq      uint64
	Revision uint64
	Message  []byte // the encoded message; must not be modified
}

// ArchiveRange selects a range of one key's messages.
type ArchiveRange struct {
	From, To uint64 // inclusive range of sequence numbers
	Limit    int    // maximum number of rows to read; at least 1
	Backward bool   // read in descending order
}
