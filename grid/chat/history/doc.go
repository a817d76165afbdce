// Package history implements the chat archive, which stores all messages in a record table.
//
// # The table chat_messages
//
//	key       bytes  the stream's key (primary key)
//	seq       uint   the message's number (primary key)
//	revision  uint   the number of the message's latest change
//	sender    uuid   indexed; from feature level 3 (see IndexSenders for older rows)
//	doc       {"message": [seq, time, revision, sender, session, content or nil, name]}
//
// A message is stored as the channel encoded it, which preserves fields added by later versions. It
// is a structured value rather than opaque bytes, so that a database can query it.
//
//	I1  A row is replaced only by the result of chat.Merge, in the transaction that read it.
//	    Rows may therefore arrive twice, late or out of order.
//	I2  A removed message keeps its row until it expires (expire.go). The newest row always stays.
//	I3  From feature level 3, the transaction that stores a change also raises the channel's
//	    row in chat_revisions. An evicted channel can thus be rebuilt from the tables alone.
//
// # Imported messages
//
// An import from Nakama is the exception to I1: it overwrites rows while their channel is evicted.
// It numbers messages in Nakama's order, so a message that arrives late renumbers the later ones.
// The table chat_imported_ids finds a message by its original id.
//
// # Concurrency and failure
//
// An Archive is safe for concurrent use. Store splits its rows into transactions of at most
// batchRowsMax rows and batchBytesMax bytes. If one fails, the earlier ones stay committed, and
// retrying is safe. Read holds one page of rows in memory at a time.
package history
