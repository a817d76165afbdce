package match

import (
	"strings"

	"github.com/thronggrid/throng/grid"
)

// Sort is the type of a match. It is encoded in the match id, so any node can route data and format
// the match's name without a lookup.
type Sort uint8

// The match types.
const (
	Relayed       Sort = iota // the server only forwards the players' data
	Authoritative             // the server runs a game loop; see package authoritative
	TurnBased                 // the server decides each turn; see package turn
)

// Hosted is like Relayed, but has a code, a player limit and a host; see package hosted.
const Hosted Sort = grid.HostedSort

// IsRelayed reports whether the server forwards the players' data to each other.
func (s Sort) IsRelayed() bool { return s == Relayed || s == Hosted }

// NewID builds a match id of the given type from random bytes.
func NewID(sort Sort, random grid.ID) grid.ID { return grid.MarkMatch(random, uint8(sort)) }

// SortOf returns the match type encoded in an id.
func SortOf(id grid.ID) Sort {
	var room [keyBytes]byte
	return SortOfKey(grid.AppendKey(room[:0], grid.StreamMatch, id[:]))
}

// SortOfKey returns the match type encoded in a stream key. It returns Relayed for streams that are
// not matches.
func SortOfKey[T string | []byte](key T) Sort { return Sort(grid.MatchSort(key)) }

// Key returns the key of a match's stream. The key also selects the slot that stores the match.
func Key(id grid.ID) []byte { return grid.AppendKey(nil, grid.StreamMatch, id[:]) }

// Node is the suffix in the "id.node" name of a party or a non-relayed match. In Nakama it names
// the hosting server. Here it is a constant, because the host can change.
const Node = "nakama1"

// NodeOf returns the node suffix of a match's "id.node" name. It is empty for a relayed match.
func NodeOf(id grid.ID) string {
	if SortOf(id).IsRelayed() {
		return ""
	}
	return Node
}

// Name returns the match id in the "id.node" form that Nakama's clients and modules use.
func Name(id grid.ID) string { return id.String() + "." + NodeOf(id) }

// ParseName extracts the match id from an "id.node" name, or from the bare UUID that Throng's SDKs
// show. It accepts any node name, because modules may use context.node. If the name is well formed,
// but has a node although the match is relayed or an empty one although it is not, ParseName
// returns a zero id and true.
func ParseName(name string) (id grid.ID, wellFormed bool) {
	text, node, is := strings.Cut(name, ".")
	id, err := grid.ParseID(text)
	if err != nil {
		return grid.ID{}, false
	}
	if is && (node == "") != (NodeOf(id) == "") {
		return grid.ID{}, true
	}
	return id, true
}
