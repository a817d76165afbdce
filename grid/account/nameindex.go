package account

import (
	"iter"
	"strings"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
)

const (
	// tagBytes is how many leading bytes of a user id the name index stores. This prefix, the tag,
	// is almost always unique within a slot. If several accounts share it, a search checks each of
	// them.
	tagBytes = 3
	// namePageBytes is the size above which a page of the name index is split.
	namePageBytes = 512
)

// nameIndex is a sorted set for finding users by name. An entry is a folded name (see Fold), a zero
// byte, and the first tagBytes of the user's id. The index is not part of
// snapshots: each replica derives it from the accounts.
type nameIndex struct {
	pages btree.Set[string] // each page is a concatenation of consecutive entries
	bytes int64
}

func nameEntry(folded string, user grid.ID) string {
	return folded + "\x00" + string(user[:tagBytes])
}

func firstEntry(page string) string { return page[:strings.IndexByte(page, 0)+1+tagBytes] }

// locate returns the page in which key belongs, and the offset of its first entry that is >= key.
// The key must have the form of an entry.
func (x *nameIndex) locate(key string) (page string, at int) {
	page, _ = x.pages.Min()
	// UTF-8 has no byte 0xff, so a page whose first entry is key sorts before this bound.
	x.pages.Descend(key+"\xff", func(p string) bool {
		page = p
		return false
	})
	for at < len(page) && page[at:] < key {
		at += len(firstEntry(page[at:]))
	}
	return page, at
}

// set adds or removes an entry.
func (x *nameIndex) set(entry string, present bool) {
	page, at := x.locate(entry)
	if strings.HasPrefix(page[at:], entry) == present {
		return
	}
	x.pages.Delete(page)
	x.bytes -= int64(len(page))
	if present {
		x.addPages(page[:at] + entry + page[at:])
	} else {
		x.addPages(page[:at] + page[at+len(entry):])
	}
}

// addPages stores concatenated, sorted entries, whose range must not overlap an existing page.
func (x *nameIndex) addPages(entries string) {
	x.bytes += int64(len(entries))
	for entries != "" {
		end, size := 0, len(entries)/(1+len(entries)/namePageBytes)
		for end < size {
			end += len(firstEntry(entries[end:]))
		}
		x.pages.Insert(strings.Clone(entries[:end]))
		entries = entries[end:]
	}
}

// fill stores the entries in an empty index.
func (x *nameIndex) fill(entries *btree.Set[string]) {
	page := make([]byte, 0, namePageBytes)
	endPage := func() {
		if len(page) > 0 {
			x.pages.Load(string(page))
			x.bytes += int64(len(page))
			page = page[:0]
		}
	}
	entries.Scan(func(entry string) bool {
		if len(page)+len(entry) > namePageBytes {
			endPage()
		}
		page = append(page, entry...)
		return true
	})
	endPage()
}

// from iterates in order over the entries that are >= key. It skips the pages that do not contain
// the given part, so a search inside names needs no index of its own.
func (x *nameIndex) from(key, part string) iter.Seq[string] {
	return func(yield func(string) bool) {
		start, at := x.locate(key)
		x.pages.Ascend(start, func(page string) bool {
			if page, at = page[at:], 0; !strings.Contains(page, part) {
				return true
			}
			for page != "" {
				entry := firstEntry(page)
				if !yield(entry) {
					return false
				}
				page = page[len(entry):]
			}
			return true
		})
	}
}

func (x *nameIndex) clone() nameIndex { return nameIndex{*x.pages.Copy(), x.bytes} }

// indexedNames returns the username and the display name, in the order of their indexes in
// Accounts.byName.
func indexedNames(n grid.Names) [2]string { return [2]string{n.Username, n.DisplayName} }

// tagged iterates in order over the users whose id starts with tag.
func (a *Accounts) tagged(tag string) iter.Seq2[grid.ID, grid.Names] {
	return func(yield func(grid.ID, grid.Names) bool) {
		var first grid.ID
		copy(first[:], tag)
		a.users.from(string(first[:]), func(row string) bool {
			return strings.HasPrefix(row, tag) && yield(splitRow(row))
		})
	}
}

// splitRow returns the user id and the names in a row of the users table.
func splitRow(row string) (user grid.ID, names grid.Names) {
	n := copy(user[:], row)
	return user, namesIn(row[n:])
}

// reindex updates the name indexes after a user's row was created, changed or deleted.
func (a *Accounts) reindex(user grid.ID, before, after grid.Names) {
	for i, was := range indexedNames(before) {
		now := indexedNames(after)[i]
		if was != now && was != "" {
			folded, shared := Fold(was), false
			for _, names := range a.tagged(string(user[:tagBytes])) {
				shared = shared || Fold(indexedNames(names)[i]) == folded
			}
			a.byName[i].set(nameEntry(folded, user), shared)
		}
		if was != now && now != "" {
			a.byName[i].set(nameEntry(Fold(now), user), true)
		}
	}
}
