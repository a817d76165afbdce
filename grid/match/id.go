package match

import (
	"strings"

	"github.com/thronggrid/throng/grid"
)

// Sort says who decides what happens in a match. Its id tells: so each edge knows where data goes,
// and how clients name the match, without asking anybody.
type Sort uint8

// The sorts.
const (
	Relayed       Sort = iota // the players: the server hands their data on
	Authoritative             // a loop at the server: package authoritative
	TurnBased                 // the server, turn by turn: package turn
)

// NewID returns the id of a match of a sort, made of random bytes.
func NewID(sort Sort, random grid.ID) grid.ID { return grid.MarkMatch(random, uint8(sort)) }

// SortOf returns the sort of the match with an id.
func SortOf(id grid.ID) Sort {
	var room [keyBytes]byte
	return SortOfKey(grid.AppendKey(room[:0], grid.StreamMatch, id[:]))
}

// SortOfKey returns the sort of the match whose stream has a key; Relayed for other streams, too.
func SortOfKey[T string | []byte](key T) Sort { return Sort(grid.MatchSort(key)) }

// Key returns the key of a match's stream, which is the routing key of all that there is of it.
func Key(id grid.ID) []byte { return grid.AppendKey(nil, grid.StreamMatch, id[:]) }

// Node stands behind the dot in the name of a party, or of a match that is not relayed. With
// Nakama it is the server that has it; here that may change.
const Node = "nakama1"

// NodeOf returns what stands behind the dot in the name of a match.
func NodeOf(id grid.ID) string {
	if SortOf(id) == Relayed {
		return ""
	}
	return Node
}

// Name returns what Nakama's clients and modules call a match.
func Name(id grid.ID) string { return id.String() + "." + NodeOf(id) }

// ParseName returns the id of the match with a name. The zero id: the name is well formed, but
// that of no match there may be.
func ParseName(name string) (id grid.ID, wellFormed bool) {
	text, node, is := strings.Cut(name, ".")
	id, err := grid.ParseID(text)
	if !is || err != nil {
		return grid.ID{}, false
	}
	if node != NodeOf(id) {
		return grid.ID{}, true
	}
	return id, true
}
