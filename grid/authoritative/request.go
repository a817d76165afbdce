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

var errNone = fault.New(fault.NotFound, "there is no such authoritative match: it may be over")

// readID reads the id of a match.
func readID(in *pack.Cursor) (grid.ID, error) {
	id, err := grid.ReadID(in)
	if err == nil && match.SortOf(id) != match.Authoritative {
		err = errNone
	}
	return id, err
}

// tooLong refuses what has more than so many bytes.
func tooLong(what string, bytes, most int) error {
	if bytes > most {
		return fault.New(fault.InvalidArgument, "%s of %d bytes: use up to %d", what, bytes, most)
	}
	return nil
}

// CreateRequest starts a match: [module, params].
type CreateRequest struct {
	Module string // the name of its handler
	Params string // for the handler's start: JSON, or ""
}

// Fields is the number of fields that Append appends.
func (r *CreateRequest) Fields() int { return 2 }

// Append appends the fields of the request.
func (r *CreateRequest) Append(b []byte) []byte {
	return pack.AppendString(pack.AppendString(b, r.Module), r.Params)
}

func readCreate(in *pack.Cursor, n int) (*CreateRequest, error) {
	if err := grid.CheckFields(n, 2); err != nil {
		return nil, err
	}
	r := &CreateRequest{Module: string(in.String()), Params: string(in.String())}
	return r, cmp.Or(in.Err(), tooLong("a module's name", len(r.Module), ModuleBytesMax),
		tooLong("params", len(r.Params), ParamsBytesMax))
}

// CreateReply names the match: [id].
type CreateReply struct{ ID grid.ID }

func appendCreateReply(out []byte, r CreateReply) []byte {
	return pack.AppendBytes(pack.AppendArray(out, 1), r.ID[:])
}

func decodeCreateReply(in *pack.Cursor) (r CreateReply, err error) {
	more := in.Fields(1)
	r.ID, err = grid.ReadID(in)
	return r, cmp.Or(err, in.End(more))
}

// JoinRequest joins a match: [id, {name: value, …}].
type JoinRequest struct {
	ID       grid.ID
	Metadata map[string]string // for the handler, up to MetadataBytesMax
}

// Fields is the number of fields that Append appends.
func (r *JoinRequest) Fields() int { return 2 }

// Append appends the fields of the request.
func (r *JoinRequest) Append(b []byte) []byte {
	return appendTexts(pack.AppendBytes(b, r.ID[:]), r.Metadata)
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
	if err := cmp.Or(in.Err(), tooLong("metadata", len(metadata), MetadataBytesMax)); err != nil {
		return nil, err
	}
	texts := pack.NewCursor(metadata)
	r.Metadata = readTexts(&texts)
	return r, texts.Err()
}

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

// JoinReply says how the match is: [stream, label, [[session id, user id, username], …]].
type JoinReply struct {
	Key     string `is:"stream"`
	Label   string
	Players []Player // who had joined before: this session, too, if it had
}

func appendJoinReply(out []byte, r JoinReply) []byte {
	out = grid.AppendStream(pack.AppendArray(out, 3), r.Key)
	return appendPlayers(pack.AppendString(out, r.Label), r.Players)
}

func decodeJoinReply(in *pack.Cursor) (r JoinReply, err error) {
	more := in.Fields(3)
	key, err := grid.ReadStream(in, nil)
	if err != nil {
		return r, err
	}
	r.Key, r.Label = string(key), string(in.String())
	r.Players, err = readPlayers(in)
	return r, cmp.Or(err, in.End(more))
}

func (p *Player) append(b []byte) []byte {
	b = pack.AppendBytes(grid.AppendSession(pack.AppendArray(b, 3), p.Session), p.User[:])
	return pack.AppendString(b, p.Username)
}

func readPlayer(in *pack.Cursor) (p Player, err error) {
	more := in.Fields(3)
	if p.Session, err = grid.ReadSession(in); err != nil {
		return p, err
	}
	p.User, err = grid.ReadUser(in)
	p.Username = string(in.String())
	return p, cmp.Or(err, in.End(more))
}

func appendPlayers(b []byte, all []Player) []byte {
	b = pack.AppendArray(b, len(all))
	for i := range all {
		b = all[i].append(b)
	}
	return b
}

func readPlayers(in *pack.Cursor) (all []Player, _ error) {
	for range in.Array() {
		p, err := readPlayer(in)
		if err != nil {
			return nil, err
		}
		all = append(all, p)
	}
	return all, in.Err()
}

// SignalRequest hands a text to a match's handler: [id, data].
type SignalRequest struct {
	ID   grid.ID
	Data string // up to ParamsBytesMax
}

// Fields is the number of fields that Append appends.
func (r *SignalRequest) Fields() int { return 2 }

// Append appends the fields of the request.
func (r *SignalRequest) Append(b []byte) []byte {
	return pack.AppendString(pack.AppendBytes(b, r.ID[:]), r.Data)
}

func readSignal(in *pack.Cursor, n int) (*SignalRequest, error) {
	if err := grid.CheckFields(n, 2); err != nil {
		return nil, err
	}
	id, err := readID(in)
	r := &SignalRequest{ID: id, Data: string(in.String())}
	return r, cmp.Or(err, in.Err(), tooLong("a signal", len(r.Data), ParamsBytesMax))
}

// SignalReply is the handler's answer: [data].
type SignalReply struct{ Data string }

func appendSignalReply(out []byte, r SignalReply) []byte {
	return pack.AppendString(pack.AppendArray(out, 1), r.Data)
}

func decodeSignalReply(in *pack.Cursor) (r SignalReply, err error) {
	more := in.Fields(1)
	r.Data = string(in.String())
	return r, in.End(more)
}

// GetRequest asks for a match: [id].
type GetRequest struct{ ID grid.ID }

// Fields is the number of fields that Append appends.
func (r *GetRequest) Fields() int { return 1 }

// Append appends the fields of the request.
func (r *GetRequest) Append(b []byte) []byte { return pack.AppendBytes(b, r.ID[:]) }

func prepareGet(_ *grid.Caller, in *pack.Cursor, n int, out []byte) (key, body []byte, err error) {
	if err := grid.CheckFields(n, 1); err != nil {
		return nil, out, err
	}
	id, err := readID(in)
	if err != nil {
		return nil, out, err
	}
	key = match.Key(id)
	return key, pack.AppendBytes(pack.AppendArray(out, 1), key), nil
}
