// Package importer copies a game from Nakama's database into a running node or cluster, and back.
//
// # Import
//
// Each Table converts Nakama's rows to the items of sets, which are key-value views of Throng's
// data (package grid/core/bulk). A run has four phases:
//
//	read     convert one snapshot of the source, and sort the items in a temporary file
//	compare  merge the items with the manifest, and decide what to write and delete
//	write    store the new manifest, then delete, then write
//	verify   read every item back, and compare counts and checksums
//
// The manifest lists the key and hash of every imported item. It is stored on the server, so a run
// needs no files from earlier runs, and a wiped or restored server has the matching manifest. Only
// items in the manifest are ever deleted. An item is a conflict if it has to change and the server
// holds a value that no import wrote.
//
// # Interruptions
//
// The manifest is stored before the data. For each item it has both the hash that the server had
// and the hash that the run will write. After an interruption the next run accepts either of the
// two, so it can continue even if the source has changed again.
//
// # Limits
//
// Memory holds a fixed sort buffer and a few batches. The comparison and the write are separate
// steps, so players must not use the server while an import runs.
//
// # Export
//
// An export is one transaction in the target database, so readers see either the old or the new
// copy, and an interruption changes nothing. The files export*.go have its phases:
//
//	claim     check that the database is empty or this game's, and unchanged since it was copied
//	download  store a snapshot of the shards and record tables, in the format of a backup
//	convert   decode the snapshot, fit its values to Nakama's columns, and fill temporary tables
//	write     join each table with the rows that it should have, and write the differences
//	verify    read every table back, and compare counts and checksums
//
// Memory holds one slot, the chat messages that are not archived yet, and a batch for each table.
package importer
