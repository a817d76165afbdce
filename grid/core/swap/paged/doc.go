// Package paged implements a sorted map that moves its idle entries to a swap.Disk.
//
// Each replica decides for itself what is idle. That is safe because the place of an entry changes
// no result and no snapshot, so swapping needs no command, feature level or database.
//
// Swapped entries are packed into immutable pages of about 16 KiB. Memory holds only each page's
// first key and a Bloom filter, which avoids most reads for missing keys. An entry in memory takes
// precedence over a page, so Set and Delete never write to the disk.
//
// A Map admits one writer or any number of readers. Get and Ascend are reads. Any method may read
// a page from the disk, so a Codec must reject values that are slow to decode. A reader that
// must not wait for the disk calls Missing first.
package paged
