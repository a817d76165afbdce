package authoritative

import (
	"cmp"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

var errNotFound = fault.New(fault.NotFound, "there is no such authoritative match: it may be over")

// errNoAnswer replaces the bare error of a deadline.
var errNoAnswer = &fault.Error{Code: fault.DeadlineExceeded, Unknown: true,
	Message: "the match has not answered in time: a callback may be waiting for the database"}

// readID reads a match id. It returns NOT_FOUND unless the id is for an authoritative match.
func readID(in *pack.Cursor) (grid.ID, error) {
	id, err := grid.ReadID(in)
	if err == nil && match.SortOf(id) != match.Authoritative {
		err = errNotFound
	}
	return id, err
}

// checkSize returns an error if a size exceeds its limit.
func checkSize(what string, bytes, limit int) error {
	if bytes > limit {
		return fault.OverLimit("%s of %d bytes: use up to %d", what, bytes, limit)
	}
	return nil
}

// CreateRequest starts a match.
//
//codec:generate request read=readCreate
type CreateRequest struct {
	Module string // name of the handler's module
	Params string // optional JSON passed to Handler.Init
}

func (r *CreateRequest) validate() error {
	return cmp.Or(checkSize("a module's name", len(r.Module), ModuleBytesMax),
		checkSize("params", len(r.Params), grid.DataBytesCeiling))
}

// CreateReply holds the id of the new match.
//
//codec:generate append=appendCreateReply decode=decodeCreateReply
type CreateReply struct{ ID grid.ID }

// JoinRequest joins a match.
//
//codec:generate request
type JoinRequest struct {
	ID       grid.ID
	Metadata map[string]string `codec:"texts"` // passed to the handler; up to MetadataBytesMax
	// the client reads shared state in the binary format, and reports its progress
	Paced bool `codec:"omitempty" sdk:"late"`
	// the player may be moved while waiting alone: the match then closes with match.reseated
	Movable bool `codec:"omitempty" sdk:"late"`
}

func readJoin(in *pack.Cursor, n int) (r *JoinRequest, err error) {
	if err := grid.CheckFields(n, 2); err != nil {
		return nil, err
	}
	r = new(JoinRequest)
	if r.ID, err = readID(in); err != nil {
		return nil, err
	}
	metadata := in.Raw()
	r.Paced = n > 2 && in.Bool()
	r.Movable = n > 3 && in.Bool()
	if err := cmp.Or(in.Err(), checkSize("metadata", len(metadata), MetadataBytesMax)); err != nil {
		return nil, err
	}
	texts := pack.NewCursor(metadata)
	r.Metadata = readTexts(&texts)
	return r, texts.Err()
}

// appendTexts encodes a msgpack map of strings, sorted by name.
//
//protocol:wire string{}
func appendTexts(b []byte, all map[string]string) []byte {
	b = pack.AppendMap(b, len(all))
	for _, name := range slices.Sorted(maps.Keys(all)) {
		b = pack.AppendString(pack.AppendString(b, name), all[name])
	}
	return b
}

func readTexts(in *pack.Cursor) map[string]string {
	all := make(map[string]string)
	for n := in.Map(); n > 0 && in.Err() == nil; n-- {
		name := string(in.String())
		all[name] = string(in.String())
	}
	return all
}

// JoinReply describes the joined match.
//
//codec:generate append=appendJoinReply decode=decodeJoinReply
type JoinReply struct {
	Key     string `is:"stream"`
	Label   string
	Players []Player // players already in the match; includes the caller on a repeated join
	Shares  bool     `codec:"omitempty"` // the match shares state, with the op codes -2 and -3
	Paced   bool     `codec:"omitempty"` // the client must report its progress
	Calls   bool     `codec:"omitempty"` // the match answers calls, with the op code -6
	// for a spectator: the match's code, in upper case, without spaces or hyphens
	Code string `codec:"omitempty"`
}

// SignalRequest passes a string to a match's handler.
//
//codec:generate request read=readSignal
type SignalRequest struct {
	ID   grid.ID `codec:"id"`
	Data string  // the string to pass
}

func (r *SignalRequest) validate() error {
	return checkSize("a signal", len(r.Data), grid.DataBytesCeiling)
}

// SignalReply holds the match handler's answer to a signal.
//
//codec:generate append=appendSignalReply decode=decodeSignalReply
type SignalReply struct{ Data string }

// GetRequest asks for the directory entry of an authoritative match.
//
//codec:generate request read=.decode
type GetRequest struct {
	ID grid.ID `codec:"id"`
}

//codec:generate command
type getQuery struct {
	key []byte `codec:"view"`
}

func prepareGet(_ *grid.Caller, r GetRequest) (getQuery, error) {
	return getQuery{match.Key(r.ID)}, nil
}
