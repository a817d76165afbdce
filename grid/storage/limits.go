package storage

import "github.com/thronggrid/throng/grid"

const (
	// NameCharactersMax is how long a collection and a key may be.
	NameCharactersMax = 128
	// ValueBytesMax is the highest configurable limit on an object's value.
	ValueBytesMax = 4<<20 - 1<<10
	// ValueBytesDefault is the default limit on an object's value.
	ValueBytesDefault = 2 << 20
	// BatchObjectsMax is how many objects one request may read. A write of more objects is too
	// large for its reply to be stored, so a retry fails with ABORTED.
	BatchObjectsMax = 1000
	// ChangedObjectsMax is how many objects one request may write or delete.
	ChangedObjectsMax = 10_000
	// PageObjectsMax is the maximum page size of a list.
	PageObjectsMax = 100
	// ReplyBytesMax limits the total size of the values in a reply.
	ReplyBytesMax = 4 << 20
	// PageBytesMax limits the total size of the values in one page of a list.
	PageBytesMax = 1 << 20

	// ReplacedBytesMax is the default limit on the total size of the objects that a player's
	// request replaces or deletes. It is a quarter of transaction_bytes_max.
	ReplacedBytesMax = grid.TransactionBytesDefault / playerShare
	playerShare      = 4

	// JournalsMax is the maximum number of collections with a journal.
	JournalsMax = 256

	loadObjects = 16 // objects to read at a time before checking the total size again
	copyObjects = 64 // objects per transaction in Journal.Read
)
