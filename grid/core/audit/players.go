package audit

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
)

const (
	// partPlayers is the number of players in one entry of the class Lists.
	partPlayers = 4096
)

var (
	anID = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
	// idDetail skips quoted text, which a player may have chosen.
	idDetail = regexp.MustCompile(`"(?:[^"\\]|\\.)*"?|_id=(\S+)`)
)

// IDs returns the ids in the entry's target, and in details such as sender_id.
func (e *Entry) IDs() (all []grid.ID) {
	texts := anID.FindAllString(e.Target, -1)
	for _, match := range idDetail.FindAllStringSubmatch(e.Details, -1) {
		texts = append(texts, match[1])
	}
	for _, text := range texts {
		if id, _ := grid.ParseID(text); id != (grid.ID{}) {
			all = append(all, id)
		}
	}
	return all
}

// SetPlayers sets Players to those users that the entry does not name.
func (e *Entry) SetPlayers(users []grid.ID) {
	others := map[string]bool{}
	for _, id := range users {
		others[string(id[:])] = true
	}
	for _, id := range append(e.IDs(), grid.ID{}) {
		delete(others, string(id[:]))
	}
	e.Players = strings.Join(slices.Sorted(maps.Keys(others)), "")
}

// HasPlayer reports whether an id is among the Players of a stored entry.
func HasPlayer(ctx context.Context, calls grid.Calls, e *Entry, id grid.ID) (bool, error) {
	parts := Query{Text: id.String(), From: e.ID + "_", Before: e.ID + "_~", Limit: 1}
	found, _, err := Search(ctx, calls, parts)
	return len(found) > 0, err
}

// parts encodes the entry, and copies of it that share its Players among them.
func (e *Entry) parts(class Class) [][]byte {
	all, part := [][]byte{appendEntry(nil, class, e)}, *e
	for some := range slices.Chunk([]byte(e.Players), partPlayers*len(grid.ID{})) {
		part.ID, part.Players = fmt.Sprint(e.ID, "_", len(all)), string(some)
		all = append(all, appendEntry(nil, Lists, &part))
	}
	return all
}

// narrow reduces an entry of the class Lists to the player whose id is among the words, who becomes
// part of its target. It returns false if there is none.
func (e *Entry) narrow(words []string) bool {
	for _, word := range words {
		if id, err := grid.ParseID(word); err == nil && strings.Contains(e.Players, string(id[:])) {
			e.Target, e.Players = strings.TrimSuffix(word+"/"+e.Target, "/"), ""
			return true
		}
	}
	return false
}
